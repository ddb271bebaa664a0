package io.leasehold.tls.port;

import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.TlsFiles;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds one port's TLS files in a directory, and the authority that issues their certificates. */
public final class TestFiles {
  private static final Duration VALIDITY = Duration.ofDays(1);

  private final Path directory;
  private final Map<BigInteger, Instant> revoked = new HashMap<>();
  private CertificateAuthority authority = newAuthority();

  /** Makes the files of a port that is reached on loopback. */
  public TestFiles(Path directory) {
    this.directory = directory;
    write("ca.pem", PemText.of(authority.own().chain()));
    renew("member");
    publishRevocations();
  }

  private static Instant start() {
    return new SystemInstantSource().instant().minusSeconds(60);
  }

  static CertificateAuthority newAuthority() {
    return CertificateAuthority.create("test CA", start(), VALIDITY);
  }

  public CertificateAuthority authority() {
    return authority;
  }

  /** Issues from another authority from now on; what is trusted stays as it is. */
  public void changeAuthority() {
    authority = newAuthority();
  }

  /** Trusts only the given authorities. */
  public void trust(CertificateAuthority... authorities) {
    StringBuilder text = new StringBuilder();
    for (CertificateAuthority one : authorities) {
      text.append(PemText.of(one.own().chain()));
    }
    write("ca.pem", text.toString());
  }

  Credentials issue(String commonName, Usage usage) {
    return authority.issue(
        new CertificateSpec(
            commonName,
            usage == Usage.CLIENT ? List.of() : List.of("localhost", "127.0.0.1"),
            usage,
            start(),
            VALIDITY));
  }

  /** Gives the port another certificate. */
  public void renew(String commonName) {
    try {
      PemText.write(issue(commonName, Usage.MEMBER), file("cert.pem"), file("key.pem"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void revoke(Credentials credentials) {
    revoked.put(credentials.certificate().getSerialNumber(), start());
    publishRevocations();
  }

  private void publishRevocations() {
    write("crl.pem", authority.revocationList(revoked, start(), VALIDITY));
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  void write(String name, String text) {
    try {
      PemText.write(file(name), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns settings with which the port asks for certificates. */
  public TlsSettings settings() {
    return new TlsSettings(
        new TlsFiles(
            file("cert.pem"),
            file("key.pem"),
            file("cert.pem"),
            file("key.pem"),
            file("ca.pem"),
            file("crl.pem")),
        false,
        true,
        List.of(),
        List.of(),
        List.of(),
        List.of(TlsSettings.TLS_1_2, TlsSettings.TLS_1_3),
        null);
  }

  /** Returns the settings of a peer port with these allow-lists. */
  TlsSettings peerSettings(List<String> commonNames, List<String> hosts) {
    TlsSettings client = settings();
    return new TlsSettings(
        client.files(), true, true, commonNames, hosts, List.of(), client.versions(), null);
  }

  /** Makes a port load changed files now, which takes two polls. */
  public static void reload(TlsPort port) {
    port.check();
    port.check();
  }
}
