package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.leasehold.cli.start.StubMember;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests leasectl's TLS options against servers that do and do not require a client certificate. */
@Timeout(120)
final class LeasectlTlsTest {
  private static final String PASSWORD = "changeit";
  private static final String LISTED = "found 1 leases\n0000000000000001\n";

  @TempDir static Path home;
  private static Pair server;
  private static Pair user;
  private static StubMember open;
  private static StubMember guarded;

  /** A certificate signed by itself and its key, in PEM files. */
  private record Pair(Path certificate, Path key) {}

  @BeforeAll
  static void start() throws Exception {
    server = pair("server");
    user = pair("user");
    open =
        new StubMember(GrpcSslContexts.configure(builder(), SslProvider.JDK).build())
            .acceptingAll();
    guarded =
        new StubMember(
                GrpcSslContexts.configure(builder(), SslProvider.JDK)
                    .trustManager(user.certificate.toFile())
                    .clientAuth(ClientAuth.REQUIRE)
                    .build())
            .acceptingAll();
  }

  private static SslContextBuilder builder() {
    return SslContextBuilder.forServer(server.certificate.toFile(), server.key.toFile());
  }

  @AfterAll
  static void stop() {
    open.close();
    guarded.close();
  }

  private static Pair pair(String name)
      throws IOException, InterruptedException, GeneralSecurityException {
    Path file = home.resolve(name + ".p12");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                name,
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + name,
                "-ext",
                "san=ip:127.0.0.1",
                "-validity",
                "2",
                "-storetype",
                "PKCS12",
                "-keystore",
                file.toString(),
                "-storepass",
                PASSWORD)
            .redirectErrorStream(true)
            .start();
    String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(keytool.waitFor()).as(said).isZero();
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, PASSWORD.toCharArray());
    }
    return new Pair(
        pem(name + ".pem", "CERTIFICATE", store.getCertificate(name).getEncoded()),
        pem(name + ".key", "PRIVATE KEY", store.getKey(name, PASSWORD.toCharArray()).getEncoded()));
  }

  private static Path pem(String name, String what, byte[] encoded) throws IOException {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
    return Files.writeString(
        home.resolve(name),
        "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n");
  }

  private static CommandResult run(String endpoint, Object... words) throws InterruptedException {
    List<String> line = Stream.of(words).map(Object::toString).toList();
    return CommandResult.of(
        Map.of("ETCDCTL_ENDPOINTS", endpoint, "ETCDCTL_COMMAND_TIMEOUT", "2s"), "", line);
  }

  private static void assertRefused(CommandResult result) {
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).startsWith("Error: ").endsWith("\n").hasLineCount(1);
  }

  @Test
  void aServerIsTrustedByItsCertificate() throws Exception {
    assertThat(run(open.endpoint(), "lease", "list", "--cacert", server.certificate))
        .isEqualTo(new CommandResult(0, LISTED, ""));
    assertThat(run("https://" + open.endpoint(), "lease", "list", "--cacert", server.certificate))
        .isEqualTo(new CommandResult(0, LISTED, ""));
  }

  @Test
  void aServerThatIsNotTrustedIsRefused() throws Exception {
    assertRefused(run("https://" + open.endpoint(), "lease", "list"));
    assertRefused(run(open.endpoint(), "lease", "list", "--cacert", user.certificate));
    assertThat(run(open.endpoint(), "lease", "list", "--insecure-skip-tls-verify"))
        .isEqualTo(new CommandResult(0, LISTED, ""));
  }

  @Test
  void aLockDoesNotWaitForAServerThatIsNotTrusted() throws Exception {
    assertRefused(run(open.endpoint(), "lock", "l", "--wait=1h", "--cacert", user.certificate));
  }

  @Test
  void aTlsOnlyServerRejectsPlaintext() throws Exception {
    assertRefused(run(open.endpoint(), "lease", "list"));
  }

  @Test
  void aServerThatWantsACertificateIsShownOne() throws Exception {
    assertRefused(run(guarded.endpoint(), "lease", "list", "--cacert", server.certificate));
    Object[] words = {
      "lease", "list", "--cacert", server.certificate, "--cert", user.certificate, "--key", user.key
    };
    assertThat(run(guarded.endpoint(), words)).isEqualTo(new CommandResult(0, LISTED, ""));
  }

  @Test
  void utf16PemFilesAreReadAndFilesWithoutCertificatesAreNamed() throws Exception {
    for (Path file : List.of(server.certificate, user.certificate, user.key)) {
      Files.write(
          home.resolve("wide-" + file.getFileName()),
          Files.readString(file).replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16));
    }
    Object[] words = {
      "lease",
      "list",
      "--cacert",
      home.resolve("wide-server.pem"),
      "--cert",
      home.resolve("wide-user.pem"),
      "--key",
      home.resolve("wide-user.key")
    };
    assertThat(run(guarded.endpoint(), words)).isEqualTo(new CommandResult(0, LISTED, ""));

    Path note = Files.writeString(home.resolve("note"), "see the wiki\n");
    assertThat(run(open.endpoint(), "lease", "list", "--cacert", note).err())
        .contains("no certificate in " + note);
  }

  @Test
  void locksAreTakenOverTheSameTls() throws Exception {
    CommandResult locked =
        run(
            guarded.endpoint(),
            "lock",
            "--command-timeout=30s",
            "--cacert",
            server.certificate,
            "--cert",
            user.certificate,
            "--key",
            user.key,
            "l",
            "--",
            "true");
    assertThat(locked).isEqualTo(new CommandResult(0, "", ""));
  }
}
