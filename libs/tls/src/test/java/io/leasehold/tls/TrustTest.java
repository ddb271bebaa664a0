package io.leasehold.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.time.SystemInstantSource;
import java.security.cert.CertificateException;
import java.security.cert.CertificateRevokedException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;

/** Tests issued certificates against the JDK's validation and the certificate rules. */
final class TrustTest {
  private static final String KIND = "ECDHE_ECDSA";

  private final Instant now = new SystemInstantSource().instant();
  private final CertificateAuthority authority =
      CertificateAuthority.create("test CA", now.minusSeconds(60), Duration.ofDays(2));

  private Credentials issue(String commonName, Usage usage, String... hosts) {
    return authority.issue(
        new CertificateSpec(
            commonName, List.of(hosts), usage, now.minusSeconds(60), Duration.ofDays(1)));
  }

  private static X509Certificate[] chain(Credentials credentials) {
    return credentials.chain().toArray(new X509Certificate[0]);
  }

  private X509TrustManager trust(CertificateRules rules) {
    return TrustManagers.of(authority.own().chain(), rules);
  }

  @Test
  void clientCertificateCannotActAsAServerButAMembersCan() throws Exception {
    X509TrustManager trust = trust(CertificateRules.NONE);
    trust.checkServerTrusted(chain(issue("n1", Usage.MEMBER, "n1")), KIND);
    trust.checkClientTrusted(chain(issue("n1", Usage.MEMBER, "n1")), KIND);
    trust.checkClientTrusted(chain(issue("web", Usage.CLIENT)), KIND);
    assertThatThrownBy(() -> trust.checkServerTrusted(chain(issue("web", Usage.CLIENT)), KIND))
        .isInstanceOf(CertificateException.class);
  }

  @Test
  void certificateOfAnIntermediateCaIsTrusted() throws Exception {
    CertificateAuthority subordinate = new CertificateAuthority(issue("sub CA", Usage.AUTHORITY));
    Credentials leaf =
        subordinate.issue(
            new CertificateSpec(
                "web", List.of(), Usage.CLIENT, now.minusSeconds(60), Duration.ofHours(1)));
    trust(CertificateRules.NONE).checkClientTrusted(chain(leaf), KIND);
  }

  @Test
  void certificateOfAnotherAuthorityIsNotTrusted() {
    CertificateAuthority other =
        CertificateAuthority.create("test CA", now.minusSeconds(60), Duration.ofDays(1));
    Credentials stranger =
        other.issue(
            new CertificateSpec(
                "web", List.of(), Usage.CLIENT, now.minusSeconds(60), Duration.ofDays(1)));
    assertThatThrownBy(() -> trust(CertificateRules.NONE).checkClientTrusted(chain(stranger), KIND))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(
            () ->
                TrustManagers.of(List.of(), CertificateRules.NONE)
                    .checkClientTrusted(chain(stranger), KIND))
        .isInstanceOf(Exception.class);
  }

  @Test
  void rulesNarrowDownWhoIsAccepted() throws Exception {
    Credentials database = issue("db", Usage.MEMBER, "db-1.example", "10.0.0.7", "::1");
    Credentials web = issue("web", Usage.CLIENT, "*.web.example");
    X509TrustManager byName =
        trust(new CertificateRules(List.of("db", "n1"), List.of(), false, RevocationList.NONE));
    byName.checkClientTrusted(chain(database), KIND);
    assertThatThrownBy(() -> byName.checkClientTrusted(chain(web), KIND))
        .hasMessage("the certificate's common name web is not one of [db, n1]");

    for (String host : List.of("db-1.example", "DB-1.example.", "10.0.0.7", "0:0::1")) {
      X509TrustManager byHost =
          trust(new CertificateRules(List.of(), List.of(host), false, RevocationList.NONE));
      byHost.checkClientTrusted(chain(database), KIND);
      assertThatThrownBy(() -> byHost.checkClientTrusted(chain(web), KIND))
          .isInstanceOf(CertificateException.class);
    }
    assertThat(HostNames.matches(web.certificate(), "a.web.example")).isTrue();
    assertThat(HostNames.matches(web.certificate(), "a.b.web.example")).isFalse();
    assertThat(HostNames.matches(web.certificate(), "web.example")).isFalse();
    assertThat(HostNames.matches(web.certificate(), "web")).isFalse();
  }

  @Test
  void revokedCertificateIsRejectedHoweverOldTheListIs() throws Exception {
    Credentials revoked = issue("web", Usage.CLIENT);
    Credentials other = issue("web", Usage.CLIENT);
    RevocationList list =
        new RevocationList(
            Map.of(CertificateId.of(revoked.certificate()), now), now.minusSeconds(10));
    assertThat(list.isOverdue(now)).isTrue();
    X509TrustManager trust = trust(new CertificateRules(List.of(), List.of(), false, list));
    trust.checkClientTrusted(chain(other), KIND);
    assertThatThrownBy(() -> trust.checkClientTrusted(chain(revoked), KIND))
        .isInstanceOf(CertificateRevokedException.class);
  }

  @Test
  void commonNameMayContainSpecialCharacters() {
    for (String name : List.of("a,b=c", "J\u00fcrgen \"x\"", " edge ", "#1;<>\\")) {
      assertThat(Certificates.commonName(issue(name, Usage.CLIENT).certificate())).isEqualTo(name);
    }
  }

  @Test
  void onlyAnAuthorityIssues() {
    assertThatThrownBy(() -> new CertificateAuthority(issue("web", Usage.CLIENT)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is not a certificate authority");
    assertThatCode(() -> new CertificateAuthority(authority.own())).doesNotThrowAnyException();
  }
}
