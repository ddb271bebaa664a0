package io.leasehold.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a client whose TLS files are replaced, against a server that requires client certificates.
 */
@Timeout(60)
final class ClientTlsTest {
  private static final char[] PASSWORD = new char[0];
  private static final String NOBODY = "nobody";

  @TempDir Path home;
  private final List<String> refusals = new ArrayList<>();
  private CertificateAuthority authority;
  private SSLContext server;

  private static CertificateAuthority newAuthority() {
    return CertificateAuthority.create(
        "test CA", new SystemInstantSource().instant().minusSeconds(60), Duration.ofDays(1));
  }

  private static Credentials issue(CertificateAuthority authority, String name, String... hosts) {
    return authority.issue(
        new CertificateSpec(
            name,
            List.of(hosts),
            hosts.length == 0 ? Usage.CLIENT : Usage.MEMBER,
            new SystemInstantSource().instant().minusSeconds(60),
            Duration.ofHours(1)));
  }

  @BeforeEach
  void makeServer() throws Exception {
    authority = newAuthority();
    Credentials own = issue(authority, "server", "127.0.0.1");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", own.key(), PASSWORD, own.chain().toArray(new X509Certificate[0]));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD);
    server = SSLContext.getInstance("TLS");
    server.init(
        keys.getKeyManagers(),
        new TrustManager[] {TrustManagers.of(authority.own().chain(), CertificateRules.NONE)},
        null);
  }

  /**
   * Returns as whom the server knows a caller that connects now. Each connection has a port of its
   * own, since on the same one the session of the connection before would go on.
   */
  private String connect(SSLContext context) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (SSLServerSocket listening =
        (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, loopback)) {
      listening.setNeedClientAuth(true);
      CompletableFuture<String> name = CompletableFuture.supplyAsync(() -> accept(listening));
      try (SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket(loopback, listening.getLocalPort())) {
        int unused = socket.getInputStream().read();
      } catch (IOException e) {
        // Refused by one of the two, which the server knows.
      }
      return name.get(20, TimeUnit.SECONDS);
    }
  }

  private static String accept(SSLServerSocket listening) {
    try (SSLSocket caller = (SSLSocket) listening.accept()) {
      caller.startHandshake();
      X509Certificate shown = (X509Certificate) caller.getSession().getPeerCertificates()[0];
      caller.getOutputStream().write(1);
      return Certificates.commonName(shown);
    } catch (IOException e) {
      // The client presented no trusted certificate, or disconnected.
      return NOBODY;
    }
  }

  private Path file(String name) {
    return home.resolve(name);
  }

  private void write(Credentials credentials) throws IOException {
    PemText.write(credentials, file("cert.pem"), file("key.pem"));
  }

  private SSLContext context() throws TlsException {
    return ClientTls.context(file("ca.pem"), file("cert.pem"), file("key.pem"), refusals::add);
  }

  @Test
  void replacedFilesApplyFromTheNextConnection() throws Exception {
    PemText.write(file("ca.pem"), PemText.of(authority.own().chain()));
    write(issue(authority, "first"));
    SSLContext context = context();
    assertThat(connect(context)).isEqualTo("first");

    write(issue(authority, "second"));
    assertThat(connect(context)).isEqualTo("second");

    Files.writeString(file("key.pem"), "half a k");
    assertThat(connect(context)).isEqualTo("second");
    assertThat(refusals)
        .singleElement()
        .asString()
        .startsWith(file("key.pem") + ": contains no private key")
        .endsWith("the previous files stay in use");

    // Trusting another authority alone ends it: the server is not of that one.
    write(issue(authority, "third"));
    PemText.write(file("ca.pem"), PemText.of(newAuthority().own().chain()));
    assertThat(connect(context)).isEqualTo(NOBODY);
    PemText.write(file("ca.pem"), PemText.of(authority.own().chain()));
    assertThat(connect(context)).isEqualTo("third");
  }

  @Test
  void initiallyUnusableFilesAreRejected() throws Exception {
    assertThatThrownBy(this::context)
        .isInstanceOf(TlsException.class)
        .hasMessage(file("ca.pem") + ": no such file; check the path");
    PemText.write(file("ca.pem"), PemText.of(authority.own().chain()));
    write(issue(authority, "first"));
    assertThatThrownBy(
            () -> ClientTls.context(file("ca.pem"), file("cert.pem"), null, refusals::add))
        .hasMessage("a certificate and its key must be given together");
  }

  @Test
  void clientThatSkipsVerificationStillPresentsItsCertificate() throws Exception {
    assertThat(connect(ClientTls.trustingEverybody(issue(authority, "web")))).isEqualTo("web");
    assertThat(connect(ClientTls.trustingEverybody(null))).isEqualTo(NOBODY);
  }
}
