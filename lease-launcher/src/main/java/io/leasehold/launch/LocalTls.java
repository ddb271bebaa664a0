package io.leasehold.launch;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateOrder;
import io.leasehold.tls.CertificateOrder.Usage;
import io.leasehold.tls.ClientTls;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Creates a local cluster's certificates and configures TLS connections to its members. The script
 * depends on the file names.
 */
final class LocalTls {
  /** Set by the script to the directory of the files, when the cluster has one. */
  private static final String DIRECTORY = "leasehold.tls";

  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final Duration CLOCK_JUMP = Duration.ofHours(1);

  private final Path directory;

  private LocalTls(Path directory) {
    this.directory = directory;
  }

  /** Returns the current cluster's TLS configuration; null if it uses plain text. */
  static @Nullable LocalTls ofCluster() {
    String directory = System.getProperty(DIRECTORY, "");
    return directory.isEmpty() ? null : new LocalTls(Path.of(directory));
  }

  /**
   * Creates certificates for members and the {@link InitialUsers} and, on first use, the CA that
   * signs them.
   */
  static void make(Path directory) throws LaunchException {
    Instant notBefore = new SystemInstantSource().instant().minus(CLOCK_JUMP);
    Path authorityFile = directory.resolve("ca.pem");
    Path authorityKey = directory.resolve("ca.key");
    try {
      Files.createDirectories(directory);
      if (!Files.exists(authorityFile) || !Files.exists(authorityKey)) {
        PemText.write(
            CertificateAuthority.create("Leasehold local CA", notBefore, AUTHORITY_VALIDITY).own(),
            authorityFile,
            authorityKey);
      }
      CertificateAuthority authority =
          new CertificateAuthority(Credentials.read(authorityFile, authorityKey));
      write(
          directory,
          "member",
          authority.issue(
              new CertificateOrder(
                  "member",
                  List.of("localhost", "127.0.0.1", "::1"),
                  Usage.MEMBER,
                  notBefore,
                  VALIDITY)));
      write(directory, "client", ofUser(authority, InitialUsers.ROOT, notBefore));
      write(directory, "app", ofUser(authority, InitialUsers.APP, notBefore));
    } catch (IOException | TlsException | IllegalArgumentException e) {
      throw new LaunchException("no certificates in " + directory + ": " + e.getMessage());
    }
  }

  private static Credentials ofUser(
      CertificateAuthority authority, String user, Instant notBefore) {
    return authority.issue(
        new CertificateOrder(user, List.of(), Usage.CLIENT, notBefore, VALIDITY));
  }

  private static void write(Path directory, String name, Credentials credentials)
      throws IOException {
    PemText.write(credentials, directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
  }

  /** Returns what a channel to a member needs. */
  SslContext forGrpc() {
    try {
      return GrpcSslContexts.forClient()
          .trustManager(directory.resolve("ca.pem").toFile())
          .keyManager(
              directory.resolve("client.pem").toFile(), directory.resolve("client.key").toFile())
          .build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new IllegalStateException("the files in " + directory + " cannot be used", e);
    }
  }

  /** Returns the TLS configuration for HTTP requests to a member. */
  SSLContext forHttp() {
    try {
      return ClientTls.context(directory.resolve("ca.pem"), null, null, complaint -> {});
    } catch (TlsException e) {
      throw new IllegalStateException(e);
    }
  }
}
