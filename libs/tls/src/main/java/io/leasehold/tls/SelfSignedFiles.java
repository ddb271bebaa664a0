package io.leasehold.tls;

import io.leasehold.tls.CertificateSpec.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Maintains a key and a self-signed certificate in a directory, so that a member can encrypt
 * without any setup. One thread.
 */
public final class SelfSignedFiles {
  /** The certificate is renewed when less than this share of its validity remains. */
  private static final int RENEWED_FOR_LAST = 5;

  private final Path directory;
  private final String commonName;
  private final List<String> hosts;
  private final Duration validity;

  /**
   * @param hosts where the member is reached
   * @param validity how long each certificate is valid
   */
  public SelfSignedFiles(Path directory, String commonName, List<String> hosts, Duration validity) {
    this.directory = directory;
    this.commonName = commonName;
    this.hosts = List.copyOf(hosts);
    this.validity = validity;
  }

  public Path certificate() {
    return directory.resolve("cert.pem");
  }

  public Path key() {
    return directory.resolve("key.pem");
  }

  /** Creates the files, unless they exist and remain valid long enough. */
  public void refresh(Instant now) throws TlsException {
    if (isGood(now)) {
      return;
    }
    try {
      Files.createDirectories(directory);
      PemText.write(
          CertificateAuthority.selfSigned(
              new CertificateSpec(commonName, hosts, Usage.MEMBER, now, validity)),
          certificate(),
          key());
    } catch (IOException e) {
      throw new TlsException(
          directory + ": cannot store the self-signed certificate: " + e.getMessage());
    }
  }

  private boolean isGood(Instant now) {
    if (!Files.exists(certificate()) || !Files.exists(key())) {
      return false;
    }
    try {
      X509Certificate certificate = Credentials.read(certificate(), key()).certificate();
      Instant renewed =
          certificate.getNotAfter().toInstant().minus(validity.dividedBy(RENEWED_FOR_LAST));
      return now.isBefore(renewed)
          && hosts.stream().allMatch(host -> HostNames.matches(certificate, host));
    } catch (TlsException e) {
      // An incomplete or damaged pair; safe to replace, since only this class writes it.
      return false;
    }
  }
}
