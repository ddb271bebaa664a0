package io.leasehold.testkit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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

/** Issues TLS certificates for the members and clients of one cluster. Any thread. */
final class ClusterCertificates {
  private static final Duration VALIDITY = Duration.ofDays(1);
  private static final String CERTIFICATE = "client.pem";
  private static final String KEY = "client.key";
  private static final String TRUSTED = "ca.pem";
  private static final String MEMBERS = "members";

  /**
   * The common name that identifies members, because the same CA also signs client certificates.
   */
  private static final String MEMBER = "member";

  private final Path directory;
  private final Instant notBefore = new SystemInstantSource().instant().minus(VALIDITY);
  private final CertificateAuthority authority =
      CertificateAuthority.create("Leasehold test CA", notBefore, VALIDITY.multipliedBy(2));

  private int clients;

  private ClusterCertificates(Path directory) {
    this.directory = directory;
  }

  /** Creates a CA and the members' certificate in a directory. */
  static ClusterCertificates in(Path directory) {
    ClusterCertificates made = new ClusterCertificates(directory);
    made.issue(MEMBERS, MEMBER, Usage.MEMBER, List.of("localhost", "127.0.0.1"));
    return made;
  }

  @CanIgnoreReturnValue
  private Path issue(String folder, String commonName, Usage usage, List<String> hosts) {
    Path own = directory.resolve(folder);
    try {
      Files.createDirectories(own);
      PemText.write(own.resolve(TRUSTED), PemText.of(authority.own().chain()));
      PemText.write(
          authority.issue(
              new CertificateSpec(commonName, hosts, usage, notBefore, VALIDITY.multipliedBy(2))),
          own.resolve(CERTIFICATE),
          own.resolve(KEY));
      return own;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the member settings that enable TLS and require certificates. */
  List<String> memberSettings() {
    Path own = directory.resolve(MEMBERS);
    String certificate = own.resolve(CERTIFICATE).toString();
    String key = own.resolve(KEY).toString();
    String trusted = own.resolve(TRUSTED).toString();
    return List.of(
        "--cert-file",
        certificate,
        "--key-file",
        key,
        "--trusted-ca-file",
        trusted,
        "--peer-cert-file",
        certificate,
        "--peer-key-file",
        key,
        "--peer-trusted-ca-file",
        trusted,
        "--peer-cert-allowed-cn",
        MEMBER);
  }

  /** Returns a directory with ca.pem, and a client.pem and client.key of that user. */
  synchronized Path client(String user) {
    clients++;
    return issue("client-" + clients, user, Usage.CLIENT, List.of());
  }
}
