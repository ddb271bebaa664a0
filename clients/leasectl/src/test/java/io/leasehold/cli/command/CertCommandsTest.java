package io.leasehold.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.cli.CommandResult;
import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.CertificateRules;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.RevocationList;
import io.leasehold.tls.TrustManagers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lifecycle of a certificate authority in one directory. */
final class CertCommandsTest {
  @TempDir Path home;
  private String err = "";

  private String run(int code, String line) throws InterruptedException {
    List<String> words = new ArrayList<>(Arrays.asList(line.split(" ", -1)));
    if (!line.startsWith("cert show")) {
      words.add("--dir=" + home.resolve("certs"));
    }
    CommandResult result = CommandResult.of(Map.of(), "", words);
    err = result.err();
    assertThat(result.code()).as(line + ": " + err).isEqualTo(code);
    return result.out();
  }

  private Path file(String name) {
    return home.resolve("certs").resolve(name);
  }

  private Credentials read(String name) throws Exception {
    return Credentials.read(file(name + ".pem"), file(name + ".key"));
  }

  private static X509Certificate[] chain(Credentials credentials) {
    return credentials.chain().toArray(new X509Certificate[0]);
  }

  @Test
  void anAuthorityIssuesRenewsAndRevokes() throws Exception {
    assertThat(run(0, "cert init")).contains("do not copy it to the members");
    assertThat(run(0, "cert member n1 n1.example 10.0.0.1"))
        .contains("n1 (hosts: n1.example, 10.0.0.1), issued by CN=Leasehold CA, valid until ");
    run(0, "cert client billing --days 7");
    X509TrustManager trust =
        TrustManagers.of(Certificates.read(file("ca.pem")), CertificateRules.NONE);
    trust.checkServerTrusted(chain(read("n1")), "ECDHE_ECDSA");
    Credentials first = read("billing");
    trust.checkClientTrusted(chain(first), "ECDHE_ECDSA");
    assertThat(run(0, "cert show " + file("billing.pem"))).contains(": billing, issued by ");

    String renewed = run(0, "cert client billing");
    Credentials second = read("billing");
    assertThat(renewed).contains("still valid", "cert revoke " + serial(first));
    assertThat(run(0, "cert revoke billing"))
        .contains(
            "revoked billing, serial " + serial(first),
            "revoked billing, serial " + serial(second));
    assertThat(revoked()).containsExactlyInAnyOrder(serial(first), serial(second));
    assertThat(run(0, "cert client billing")).doesNotContain("still valid");
    assertThat(run(0, "cert revoke billing n1"))
        .contains("already revoked: billing, serial " + serial(first), "4 revoked certificates");
    assertThat(run(0, "cert revoke")).contains("4 revoked certificates");
    assertThat(run(0, "cert show " + file("n1.pem"))).contains("revoked");
  }

  private static String serial(Credentials credentials) {
    return credentials.certificate().getSerialNumber().toString(16);
  }

  private List<String> revoked() throws Exception {
    return RevocationList.read(file("crl.pem")).revoked().keySet().stream()
        .map(id -> id.serial().toString(16))
        .toList();
  }

  private Credentials issue(String name) throws Exception {
    run(0, "cert client " + name);
    return read(name);
  }

  @Test
  void oneCertificateIsRevokedBySerialOrFileOrBecauseItWasSuperseded() throws Exception {
    run(0, "cert init");
    Credentials bySerial = issue("billing");
    Credentials byFile = issue("billing");
    Path leaked = Files.copy(file("billing.pem"), home.resolve("leaked.pem"));
    Credentials superseded = issue("billing");
    Credentials current = issue("billing");

    // As openssl prints it.
    run(
        0,
        "cert revoke "
            + HexFormat.ofDelimiter(":")
                .withUpperCase()
                .formatHex(bySerial.certificate().getSerialNumber().toByteArray()));
    run(0, "cert revoke " + leaked);
    assertThat(revoked()).containsExactlyInAnyOrder(serial(bySerial), serial(byFile));
    run(0, "cert revoke billing --keep-current");
    assertThat(revoked())
        .containsExactlyInAnyOrder(serial(bySerial), serial(byFile), serial(superseded));
    assertThat(run(0, "cert list").lines())
        .hasSize(4)
        .filteredOn(line -> !line.contains("revoked"))
        .singleElement()
        .asString()
        .contains(serial(current));
  }

  @Test
  void unrecordedCertificateCanBeRevokedAfterItsRenewal() throws Exception {
    run(0, "cert init");
    CertificateDirectory directory = new CertificateDirectory(file(""));
    Credentials earlier =
        directory
            .authority()
            .issue(
                new CertificateSpec(
                    "billing",
                    List.of(),
                    CertificateSpec.Usage.CLIENT,
                    Instant.EPOCH,
                    Duration.ofDays(36_500)));
    directory.write("billing", earlier);
    Credentials renewed = issue("billing");
    run(0, "cert revoke billing");
    assertThat(revoked()).containsExactlyInAnyOrder(serial(earlier), serial(renewed));
  }

  @Test
  void aRevocationThatWouldHaveNoEffectIsRefused() throws Exception {
    run(0, "cert init");
    Credentials billing = issue("billing");
    Path other = home.resolve("other");
    for (String line : List.of("cert init", "cert client billing")) {
      assertThat(
              CommandResult.of(Map.of(), "", List.of((line + " --dir " + other).split(" ", -1)))
                  .code())
          .isZero();
    }
    run(1, "cert revoke billing " + other.resolve("billing.pem"));
    assertThat(err).contains("was not issued by");
    run(1, "cert revoke " + file("ca.pem"));
    run(1, "cert revoke biling");
    run(1, "cert revoke 1234abcd");
    assertThat(err).contains("--serial 1234abcd");
    assertThat(file("crl.pem")).doesNotExist();
    run(0, "cert revoke --serial 1234abcd");
    assertThat(revoked()).containsExactly("1234abcd").doesNotContain(serial(billing));
  }

  @Test
  void harmfulOperationsAreRejected() throws Exception {
    run(1, "cert client billing");
    assertThat(err).contains("create a CA with leasectl cert init --dir ");
    run(0, "cert init");
    run(1, "cert init");
    assertThat(err).contains("a certificate authority already exists");
    run(128, "cert client ../billing");
    assertThat(err).contains("invalid name \"../billing\"");
    run(128, "cert client ca");
    run(128, "cert client crl");
    run(128, "cert member n1");
    run(128, "cert client billing --days 0");
  }
}
