package io.leasehold.harness;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.PemText;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;

/** Keeps certificates for members on loopback in a directory, as an operator would. */
public final class TlsFixtures {
  private static final Duration VALIDITY = Duration.ofDays(60);

  /** Longer than any fault moves the clocks of members. */
  private static final Duration BACKDATED = Duration.ofDays(2);

  private final Path directory;
  private final Instant notBefore = new SystemInstantSource().instant().minus(BACKDATED);
  private CertificateAuthority authority = newAuthority();

  private final List<String> memberHosts;

  public TlsFixtures(Path directory) {
    this(directory, List.of("localhost", "127.0.0.1"));
  }

  /** Issues certificates for members at these hosts. */
  public TlsFixtures(Path directory, List<String> memberHosts) {
    this.memberHosts = memberHosts;
    this.directory = directory;
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    trust(authority);
    renew();
  }

  private CertificateAuthority newAuthority() {
    return CertificateAuthority.create("test CA", notBefore, VALIDITY);
  }

  public CertificateAuthority authority() {
    return authority;
  }

  /** Issues from another authority from now on, and returns it. */
  public CertificateAuthority changeAuthority() {
    authority = newAuthority();
    return authority;
  }

  /** Trusts only the given CAs. */
  public void trust(CertificateAuthority... authorities) {
    StringBuilder text = new StringBuilder();
    for (CertificateAuthority one : authorities) {
      text.append(PemText.of(one.own().chain()));
    }
    try {
      PemText.write(file("ca.pem"), text.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Issues new certificates to members and clients. */
  public void renew() {
    issue("member", Usage.MEMBER, memberHosts);
    issue("client", Usage.CLIENT, List.of());
  }

  private void issue(String name, Usage usage, List<String> hosts) {
    try {
      PemText.write(
          authority.issue(new CertificateSpec(name, hosts, usage, notBefore, VALIDITY)),
          file(name + ".pem"),
          file(name + ".key"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns what makes a member speak mutual TLS, but for the URLs; etcd takes the same. */
  public String[] flags() {
    String certificate = file("member.pem").toString();
    String key = file("member.key").toString();
    String trusted = file("ca.pem").toString();
    return new String[] {
      "--cert-file",
      certificate,
      "--key-file",
      key,
      "--trusted-ca-file",
      trusted,
      "--client-cert-auth=true",
      "--peer-cert-file",
      certificate,
      "--peer-key-file",
      key,
      "--peer-trusted-ca-file",
      trusted,
      "--peer-client-cert-auth=true"
    };
  }

  /** Returns what a client speaks that has the files as they are now. */
  public SslContext client() {
    return context(GrpcSslContexts.forClient(), "client");
  }

  /** Issues a certificate that names a user, and returns what a client speaks that has it. */
  public synchronized SslContext clientOf(String user) {
    issue(user, Usage.CLIENT, List.of());
    return context(GrpcSslContexts.forClient(), user);
  }

  /** As {@link #clientOf}, for HTTP/1.1: gRPC's clients insist on HTTP/2. */
  public SslContext http1ClientOf(String user) {
    issue(user, Usage.CLIENT, List.of());
    return context(SslContextBuilder.forClient(), user);
  }

  private SslContext context(SslContextBuilder builder, String name) {
    try {
      return builder
          .trustManager(file("ca.pem").toFile())
          .keyManager(file(name + ".pem").toFile(), file(name + ".key").toFile())
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException(e);
    }
  }
}
