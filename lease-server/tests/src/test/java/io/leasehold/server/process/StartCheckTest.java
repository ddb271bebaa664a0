package io.leasehold.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bolt.BoltWriter;
import io.leasehold.bolt.Bucket;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.PemText;
import io.leasehold.tls.SelfSignedFiles;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code --check-config} and a start find beyond the settings. */
final class StartCheckTest {
  @TempDir Path directory;

  private ServerConfig config(String line) throws ConfigurationException {
    return ServerConfig.of(
        Stream.of(line.strip().split("\\s+"))
            .map(word -> word.replace("DIR", directory.toString()))
            .toList(),
        Map.of());
  }

  private List<String> shortened(List<String> lines) {
    // A command quotes its paths if the directory's name needs that.
    boolean isQuoted = !directory.toString().matches("[\\w/.-]+");
    return lines.stream()
        .map(line -> line.replace(directory.toString(), "DIR"))
        .map(line -> isQuoted ? line.replaceAll("'(DIR[^']*)'", "$1") : line)
        .toList();
  }

  private void certificate(String name, Instant issued) throws Exception {
    new SelfSignedFiles(
            directory.resolve(name), name, List.of("localhost"), Duration.ofDays(36_500))
        .refresh(issued);
  }

  @Test
  void everyUnusableFileIsNamed() throws Exception {
    certificate("a", Instant.EPOCH);
    certificate("b", Instant.EPOCH);
    Files.createFile(directory.resolve("empty"));
    String https = " --listen-client-urls https://a:1 --listen-peer-urls https://a:2";
    ServerConfig config =
        config(
            """
            --cert-file DIR/empty --key-file DIR/missing --trusted-ca-file DIR/a/key.pem
            --peer-cert-file DIR/a/cert.pem --peer-key-file DIR/b/key.pem --audit-log DIR/empty/log
            --auth-token jwt,sign-method=HS256,priv-key=DIR/empty"""
                + https);
    assertThat(shortened(StartCheck.files(config)))
        .satisfiesExactly(
            line -> assertThat(line).contains("DIR/missing", "no such file"),
            line -> assertThat(line).contains("DIR/empty", "no certificate"),
            line -> assertThat(line).contains("DIR/a/key.pem", "certificate"),
            line -> assertThat(line).contains("DIR/b/key.pem", "DIR/a/cert.pem"),
            line -> assertThat(line).startsWith("--auth-token: DIR/empty"),
            line -> assertThat(line).startsWith("--audit-log DIR/empty/log"));
    ServerConfig sound =
        config(
            "--data-dir DIR/d --auto-tls --peer-cert-file DIR/a/cert.pem --peer-key-file DIR/a/key.pem"
                + https);
    assertThat(StartCheck.files(sound)).isEmpty();
    assertThat(StartCheck.expiredCertificates(sound)).isEmpty();
    assertThat(StartCheck.data(sound)).isEmpty();
    assertThat(directory.resolve("d")).doesNotExist();
  }

  @Test
  void anOutgoingCertificateThatPeersWouldRefuseIsNamed() throws Exception {
    certificate("a", Instant.EPOCH);
    Duration validity = Duration.ofDays(1);
    PemText.write(
        CertificateAuthority.create("CA", Instant.EPOCH, validity)
            .issue(new CertificateSpec("a", List.of(), Usage.CLIENT, Instant.EPOCH, validity)),
        directory.resolve("out.pem"),
        directory.resolve("out.key"));
    String line =
        """
        --listen-peer-urls https://a:2 --peer-cert-file DIR/a/cert.pem --peer-key-file DIR/a/key.pem
        --peer-trusted-ca-file DIR/a/cert.pem
        --peer-client-cert-file DIR/out.pem --peer-client-key-file DIR/out.key""";
    assertThat(shortened(StartCheck.files(config(line))))
        .singleElement()
        .asString()
        .startsWith("DIR/out.pem: the certificate is for clients only");
    assertThat(StartCheck.files(config(line + " --peer-cert-allowed-cn a"))).isEmpty();
    assertThat(StartCheck.files(config(line + " --peer-cert-allowed-hostname a"))).isEmpty();
  }

  @Test
  void anExpiredCertificateIsNamed() throws Exception {
    new SelfSignedFiles(directory, "old", List.of("localhost"), Duration.ofDays(1))
        .refresh(Instant.EPOCH);
    ServerConfig config =
        config("--listen-client-urls https://a:1 --cert-file DIR/cert.pem --key-file DIR/key.pem");
    assertThat(StartCheck.expiredCertificates(config))
        .singleElement()
        .asString()
        .contains("expired on 1970");
  }

  @Test
  void theDirectoryOfAnotherMemberIsNamedEvenWhileThatRuns() throws Exception {
    try (DataDirectory other = DataDirectory.open(directory, "other", 1, () -> 1)) {
      other.establish();
      assertThat(directory.resolve("reads-etcd-variables")).exists();
      assertThat(StartCheck.data(config("--data-dir DIR --name other"))).isEmpty();
      other.markStarted();
      assertThat(StartCheck.data(config("--data-dir DIR")).get(0))
          .contains("belongs to member other");
      assertThat(StartCheck.data(config("--data-dir DIR --name other")).get(0))
          .contains("belongs to cluster");
    }
    assertThat(StartCheck.data(config("--data-dir DIR/started/d")).get(0))
        .contains("not a directory");
  }

  @Test
  void etcdsDataIsRefusedWithTheCommandThatMigratesIt() throws Exception {
    Files.createDirectories(directory.resolve("member/snap"));
    String line = "--data-dir DIR --name m1 --wal-dir DIR/w --initial-cluster-token it's";
    assertThat(shortened(StartCheck.data(config(line))).get(0))
        .startsWith("DIR: holds etcd's data")
        .endsWith(
            ": leasectl snapshot restore DIR/member/snap/db --skip-hash-check --etcd-wal-dir DIR/w"
                + " --data-dir DIR/leasehold-data --name m1 --initial-cluster"
                + " m1=http://localhost:2380 --initial-cluster-token 'it'\\''s'");
    assertThat(StartCheck.data(config(line + " --replace-member"))).isEmpty();
  }

  @Test
  void membersOfEtcdThatTheSettingsLackAreWarnedOf() throws Exception {
    Bucket members =
        new Bucket(
            "members",
            visitor -> {
              for (String name : List.of("former", "m1")) {
                visitor.entry(
                    name.getBytes(UTF_8),
                    "{\"name\": \"%1$s\", \"peerURLs\": [\"http://%1$s:2380\"]}"
                        .formatted(name)
                        .getBytes(UTF_8));
              }
            });
    try (OutputStream out =
        Files.newOutputStream(
            Files.createDirectories(directory.resolve("member/snap")).resolve("db"))) {
      new BoltWriter(List.of(members)).writeTo(out);
    }
    String line =
        "--data-dir DIR --name m1 --initial-advertise-peer-urls http://m1:2380 --listen-peer-urls http://0.0.0.0:2380 --initial-cluster m1=http://m1:2380";
    assertThat(StartCheck.data(config(line)).get(0))
        .contains(
            "the settings list m1=http://m1:2380.",
            "etcdctl member list",
            "--initial-cluster former=");
    assertThat(StartCheck.data(config(line + ",former=http://former:2380")).get(0))
        .doesNotContain("Warning");
  }

  @Test
  void aPortInUseIsNamed() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      assertThat(StartCheck.addresses(config("--listen-client-urls " + url)))
          .anyMatch(line -> line.startsWith("cannot currently listen on " + url));
    }
  }
}
