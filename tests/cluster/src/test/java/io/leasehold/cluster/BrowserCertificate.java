package io.leasehold.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Imports a user's client certificate into the directory of a {@link Browser} before it starts. */
final class BrowserCertificate {
  /** Makes Chromium choose the certificate for members on loopback without asking. */
  private static final String PREFERENCES =
      """
      {"profile": {"content_settings": {"exceptions": {"auto_select_certificate": {
        "https://127.0.0.1:*,*": {"setting": {"filters": [{}]}}}}}}}
      """;

  private BrowserCertificate() {}

  /** Issues and imports the certificate, and trusts its CA. Skips the test without NSS's tools. */
  static void install(Path browser, TlsFixtures files, String user) throws IOException {
    assumeTrue(
        HostPrograms.works("sh", "-c", "command -v certutil && command -v openssl"),
        "certutil or openssl is not installed (Debian packages libnss3-tools and openssl)");
    var unused = files.clientOf(user);
    String bundle = files.file(user + ".p12").toString();
    String certificate = files.file(user + ".pem").toString();
    String key = files.file(user + ".key").toString();
    String authority = files.file("ca.pem").toString();
    String store = "sql:" + Files.createDirectories(browser.resolve(".pki/nssdb"));
    // The command of docs/run/security.md.
    HostPrograms.run(
        "openssl",
        "pkcs12",
        "-export",
        "-in",
        certificate,
        "-inkey",
        key,
        "-out",
        bundle,
        "-passout",
        "pass:");
    HostPrograms.run("certutil", "-d", store, "-N", "--empty-password");
    HostPrograms.run("certutil", "-d", store, "-A", "-n", "ca", "-t", "C,,", "-i", authority);
    HostPrograms.run("pk12util", "-d", store, "-i", bundle, "-W", "");
    Path profile = Files.createDirectories(browser.resolve("Default"));
    Files.writeString(profile.resolve("Preferences"), PREFERENCES);
  }
}
