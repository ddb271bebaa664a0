package io.leasehold.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.tls.TlsFiles;
import io.leasehold.tls.TlsSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how etcd's TLS options are interpreted. */
final class TlsReaderTest {
  private static final String CLIENT = "--listen-client-urls https://a:1 --listen-metrics-urls= ";
  private static final String PAIR = "--cert-file c --key-file k ";
  private static final String PEERS = "--listen-peer-urls https://a:2 ";
  private static final String PEER_PAIR = "--peer-cert-file pc --peer-key-file pk ";

  private static PortSecurity read(String line) throws ConfigurationException {
    List<String> words = new ArrayList<>(Arrays.asList(line.strip().split(" +", -1)));
    words.removeIf(String::isEmpty);
    return ServerConfig.of(words, Map.of()).security();
  }

  @Test
  void withoutHttpsThereIsNoTls() throws Exception {
    assertThat(read(""))
        .extracting(
            PortSecurity::client,
            PortSecurity::metrics,
            PortSecurity::peer,
            PortSecurity::takesPlainText)
        .containsExactly(null, null, null, false);
  }

  @Test
  void trustedCaRequiresClientCertificates() throws Exception {
    PortSecurity security =
        read(CLIENT + PAIR + "--trusted-ca-file ca --client-crl-file crl --client-cert-auth");
    assertThat(security.peer()).isNull();
    assertThat(security.metrics()).isNull();
    TlsSettings client = security.client();
    assertThat(client.files())
        .isEqualTo(
            new TlsFiles(
                Path.of("c"),
                Path.of("k"),
                Path.of("c"),
                Path.of("k"),
                Path.of("ca"),
                Path.of("crl")));
    assertThat(client.needsCertificate()).isTrue();
    assertThat(client.versions()).containsExactly("TLSv1.2", "TLSv1.3");
    assertThat(read(CLIENT + PAIR).client().needsCertificate()).isFalse();
    assertThat(read(CLIENT + PAIR + "--trusted-ca-file ca").client().needsCertificate()).isTrue();
  }

  @Test
  void probesNeedACertificateOnlyWhenConfigured() throws Exception {
    String line = PAIR + "--trusted-ca-file ca --listen-metrics-urls https://a:3 ";
    assertThat(read(line).client()).as("the client port stays as it is").isNull();
    assertThat(read(line).metrics().needsCertificate()).isFalse();
    assertThat(read(line + "--metrics-client-cert-auth").metrics().needsCertificate()).isTrue();
  }

  @Test
  void peerClientCertificateMayDifferFromThePeerServerCertificate() throws Exception {
    TlsSettings peer =
        read(PEERS
                + PEER_PAIR
                + "--peer-trusted-ca-file ca --peer-cert-allowed-cn n1,n2"
                + " --peer-cert-allowed-hostname n.example"
                + " --peer-client-cert-file dc --peer-client-key-file dk")
            .peer();
    assertThat(peer.files().certificate()).isEqualTo(Path.of("pc"));
    assertThat(peer.files().dialCertificate()).isEqualTo(Path.of("dc"));
    assertThat(peer.files().dialKey()).isEqualTo(Path.of("dk"));
    assertThat(peer.commonNames()).containsExactly("n1", "n2");
    assertThat(peer.hosts()).containsExactly("n.example");
  }

  @Test
  void autoTlsCertificatesAreInTheDataDirectory() throws Exception {
    PortSecurity security =
        read("--data-dir d " + CLIENT + PEERS + "--auto-tls --peer-auto-tls=true");
    assertThat(security.client().files().certificate())
        .isEqualTo(Path.of("d", "tls", "client", "cert.pem"));
    assertThat(security.peer().files().key()).isEqualTo(Path.of("d", "tls", "peer", "key.pem"));
    assertThat(security.client().selfSigned()).isNotNull();
    assertThat(security.client().needsCertificate()).isFalse();
    // Files that are given count more.
    assertThat(read(CLIENT + PAIR + "--auto-tls").client().selfSigned()).isNull();
  }

  @Test
  void versionsAndSuitesAreChosenAsInEtcd() throws Exception {
    assertThat(read(CLIENT + PAIR + "--tls-min-version TLS1.3").client().versions())
        .containsExactly("TLSv1.3");
    TlsSettings old =
        read(CLIENT
                + PAIR
                + "--tls-max-version TLS1.2"
                + " --cipher-suites TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_RSA_WITH_3DES_EDE_CBC_SHA")
            .client();
    assertThat(old.versions()).containsExactly("TLSv1.2");
    assertThat(old.cipherSuites()).containsExactly("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
  }

  @Test
  void tlsMigrationAcceptsPlaintextAndMixedPeerUrls() throws Exception {
    PortSecurity first = read("--tls-migration " + PAIR + PEER_PAIR);
    assertThat(first.takesPlainText()).isTrue();
    assertThat(first.client()).isNotNull();
    assertThat(first.metrics()).isNotNull();
    assertThat(first.peer()).isNotNull();
    PortSecurity mixed =
        read(
            "--tls-migration --name a --initial-cluster a=https://a:2,b=http://b:2 "
                + PEERS
                + PEER_PAIR);
    assertThat(mixed.client()).as("without a certificate it stays as it is").isNull();
    assertThat(mixed.peer()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--cert-file c | --cert-file c: has no key; add --key-file FILE",
        "--cert-file c --key-file k | --cert-file c: protects nothing without an https URL; use https:// in --listen-client-urls, or set --tls-migration",
        "--auto-tls | --auto-tls true: protects nothing without an https URL; use https:// in"
            + " --listen-client-urls, or set --tls-migration",
        "--listen-peer-urls https://a:2 | https://a:2: TLS needs a certificate; set --peer-cert-file and --peer-key-file, or --peer-auto-tls",
        "--listen-client-urls https://a:1 --cert-file c --key-file k --client-cert-auth |"
            + " --client-cert-auth true: requires a trusted CA; add"
            + " --trusted-ca-file FILE",
        "--listen-client-urls https://a:1 --cert-file c --key-file k --client-crl-file r |"
            + " --client-crl-file r: requires a trusted CA; add --trusted-ca-file"
            + " FILE",
        "--listen-client-urls https://a:1 --auto-tls --tls-min-version TLS1.3 --tls-max-version"
            + " TLS1.2 | --tls-min-version TLS1.3: newer than --tls-max-version TLS1.2; correct one"
            + " of them",
        "--listen-client-urls https://a:1 --auto-tls --tls-min-version TLS1.1 | --tls-min-version"
            + " TLS1.1: unknown value; use one of TLS1.2, TLS1.3",
        "--listen-client-urls https://a:1 --auto-tls --self-signed-cert-validity 0 |"
            + " --self-signed-cert-validity 0: out of range; specify a number of at least 1",
        "--client-cert-auth | --client-cert-auth true: protects nothing without an https URL; use https:// in --listen-client-urls, or set --tls-migration",
        "--peer-cert-allowed-cn n1 | --peer-cert-allowed-cn n1: protects nothing without an https URL; use https:// in --listen-peer-urls, or set --tls-migration",
        "--listen-metrics-urls https://a:1 --cert-file c --key-file k --trusted-ca-file ca --client-cert-auth | --client-cert-auth true: protects nothing without an https URL; use https:// in --listen-client-urls, or set --tls-migration",
        "--listen-client-urls https://a:1 --auto-tls --trusted-ca-file ca | --trusted-ca-file ca: not enforced with --auto-tls; set --cert-file and --key-file instead, or remove this option",
        "--listen-client-urls https://a:1,http://b:1 --auto-tls | --listen-client-urls"
            + " https://a:1,http://b:1: https://a:1 and http://b:1 may share a port; use distinct, non-zero ports for http and https",
        "--tls-migration | --tls-migration: no certificate is configured; set --cert-file"
            + " and --key-file, --peer-cert-file and --peer-key-file, or both pairs"
      })
  void settingsThatWouldLeaveAPortUnprotectedAreRejected(String line, String message) {
    assertThatThrownBy(() -> read(line))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(message);
  }

  @Test
  void mixedPeerUrlSchemesAreRejectedWithoutTlsMigration() {
    assertThatThrownBy(
            () ->
                read("--name a --initial-cluster a=https://a:2,b=http://b:2 " + PEERS + PEER_PAIR))
        .hasMessageStartingWith(
            "--listen-peer-urls https://a:2: the peer URL http://b:2 uses a different scheme");
  }
}
