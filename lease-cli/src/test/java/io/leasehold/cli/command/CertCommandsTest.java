package io.leasehold.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.cli.CommandResult;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.CertificateRules;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.RevocationList;
import io.leasehold.tls.TrustManagers;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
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
    assertThat(run(0, "cert init")).contains("away from all members");
    assertThat(run(0, "cert member n1 n1.example 10.0.0.1"))
        .contains("n1 at n1.example, 10.0.0.1, issued by CN=Leasehold CA, until ");
    run(0, "cert client billing --days 7");
    X509TrustManager trust =
        TrustManagers.of(Certificates.read(file("ca.pem")), CertificateRules.NONE);
    trust.checkServerTrusted(chain(read("n1")), "ECDHE_ECDSA");
    Credentials first = read("billing");
    trust.checkClientTrusted(chain(first), "ECDHE_ECDSA");
    assertThat(run(0, "cert show " + file("billing.pem"))).contains(": billing, issued by ");

    run(0, "cert client billing");
    Credentials second = read("billing");
    assertThat(second).isNotEqualTo(first);

    assertThat(run(0, "cert revoke billing")).contains("1 revoked");
    run(0, "cert client billing");
    assertThat(run(0, "cert revoke billing n1")).contains("3 revoked");
    assertThat(run(0, "cert revoke")).contains("3 revoked");
    RevocationList list = RevocationList.read(file("crl.pem"));
    assertThat(list.contains(CertificateId.of(second.certificate()))).isTrue();
    assertThat(list.contains(CertificateId.of(first.certificate()))).isFalse();
  }

  @Test
  void harmfulOperationsAreRejected() throws Exception {
    run(1, "cert client billing");
    assertThat(err).contains("make an authority with leasectl cert init --dir ");
    run(0, "cert init");
    run(1, "cert init");
    assertThat(err).contains("there is an authority already");
    run(128, "cert client ../billing");
    assertThat(err).contains("../billing: not a name");
    run(128, "cert client ca");
    run(128, "cert member n1");
    run(128, "cert client billing --days 0");
  }
}
