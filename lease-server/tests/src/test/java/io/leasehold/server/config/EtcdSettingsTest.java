package io.leasehold.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.server.process.StartCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that etcd's flags, variables and file configure a member. */
final class EtcdSettingsTest {
  @TempDir Path directory;

  private SettingsReport report = new SettingsReport();

  /** Reads words of which those in capitals are variables. */
  private ServerConfig read(String line) {
    List<String> arguments = new ArrayList<>();
    Map<String, String> environment = new HashMap<>();
    for (String written : line.strip().split("\\s+", -1)) {
      String word = written.replace("DIR/", directory + "/");
      if (word.matches("[A-Z][A-Z_0-9]*=.*")) {
        environment.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      } else if (!word.isEmpty()) {
        arguments.add(word);
      }
    }
    report = new SettingsReport();
    return ServerConfig.read(arguments, environment, Long.MAX_VALUE, report);
  }

  private ServerConfig valid(String line) {
    ServerConfig config = read(line);
    assertThat(report.errors()).isEmpty();
    return config;
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), text);
  }

  private static List<String[]> etcdFlags() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/etcd-flags.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" ", 2))
        .toList();
  }

  @Test
  void everyFlagIsKnownAsFlagVariableAndKeyAndNoneIsIgnoredInSilence() throws IOException {
    assertThat(etcdFlags().size()).isGreaterThan(140);
    for (String[] line : etcdFlags()) {
      String flag = line[0];
      String name = SettingNames.resolve(flag);
      assertThat(name).as(flag).isNotNull();
      assertThat(SettingNames.isSwitch(name)).as(flag).isEqualTo(line[1].equals("switch"));
      Option option = Option.ofFlag(name);
      if (option != null) {
        assertThat(option.isOfEtcd()).as(flag).isTrue();
        continue;
      }
      write("etcd.yaml", flag + ": true\n");
      String variable = SettingNames.variableOf("ETCD_", flag);
      Map<String, String> origins =
          Map.of(
              "--" + flag + "=true",
              "--" + flag,
              variable + "=true",
              variable,
              "--config-file DIR/etcd.yaml",
              flag);
      origins.forEach(
          (words, origin) -> {
            var unused = read(words);
            boolean isRefused = EtcdFlag.of(flag).group().isRefused();
            assertThat(isRefused ? report.errors() : report.warnings())
                .singleElement()
                .asString()
                .startsWith(origin + " ");
            assertThat(isRefused ? report.warnings() : report.errors()).isEmpty();
          });
    }
  }

  @Test
  void onlyFlagsOfEtcdAreReadFromItsVariables() throws IOException {
    List<String> flags = etcdFlags().stream().map(line -> line[0]).toList();
    for (Option option : Option.values()) {
      assertThat(option.isOfEtcd()).as(option.flag()).isEqualTo(flags.contains(option.flag()));
    }
    assertThat(valid("ETCD_REPLACE_MEMBER=true").cluster().isReplacement()).isFalse();
  }

  @Test
  void documentationListsTheOtherFlags() throws IOException {
    assertThat(Files.readString(Path.of("../../docs/start/in-place-of-etcd.md")))
        .contains(Usage.etcdTable());
  }

  @Test
  void theLinesThatMemberAddPrintsJoinTheCluster() {
    ServerConfig config =
        valid(
            """
            ETCD_NAME="n4" ETCD_INITIAL_CLUSTER="n1=http://n1:2380,=http://n3:2380,n4=http://n4:2380"
            ETCD_INITIAL_ADVERTISE_PEER_URLS="http://n4:2380" ETCD_INITIAL_CLUSTER_STATE="existing"
            --listen-peer-urls http://0.0.0.0:2380
            """);
    assertThat(config.name()).isEqualTo("n4");
    assertThat(config.cluster().isExisting()).isTrue();
    assertThat(config.cluster().initialMembers()).containsOnlyKeys("n1", "n4");
    assertThat(report.remarks())
        .containsExactly(
            "using ETCD_INITIAL_ADVERTISE_PEER_URLS, ETCD_INITIAL_CLUSTER,"
                + " ETCD_INITIAL_CLUSTER_STATE, ETCD_NAME from the environment");
    assertThat(report.warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--initial-cluster default=http://a:2380,b=http://b:2380",
        "--initial-advertise-peer-urls http://a:2380 --initial-cluster-state existing"
      })
  void aNewMemberThatOtherMachinesCannotReachIsRefused(String cluster) throws IOException {
    String line = cluster + " --data-dir DIR/d";
    String problem =
        "other members connect to http://a:2380, but this member listens for them on"
            + " http://localhost:2380 only; set --listen-peer-urls";
    var unused = read(line);
    assertThat(report.errors()).containsExactly(problem);

    unused = valid(line + " --listen-peer-urls http://localhost:2380");
    assertThat(report.warnings()).as("behind a proxy").isEmpty();
    unused = valid(line + " --auto-replace-member");
    write("d/started", "");
    unused = valid(line);
    assertThat(report.warnings()).as("a restart").containsExactly(problem);
  }

  @Test
  void variablesOfEtcdRankBelowOwnSettingsAndAboveDefaultsOfAnImage() throws IOException {
    write("own.yaml", "name: file\n");
    String all = " ETCD_NAME=etcd LEASEHOLD_DEFAULT_NAME=image";
    assertThat(valid("LEASEHOLD_DEFAULT_NAME=image ETCD_NAME=").name()).isEqualTo("image");
    assertThat(valid(all).name()).isEqualTo("etcd");
    assertThat(valid("ETCD_CONFIG_FILE=DIR/own.yaml" + all).name()).isEqualTo("file");
    assertThat(valid("--config-file DIR/own.yaml ETCD_CONFIG_FILE=none" + all).name())
        .isEqualTo("file");
    assertThat(valid("LEASEHOLD_NAME=own" + all).name()).isEqualTo("own");
    assertThat(valid("--name flag" + all).name()).isEqualTo("flag");
    assertThat(report.warnings()).containsExactly("ETCD_NAME is overridden by --name");
  }

  @Test
  void unrecognizedEtcdVariablesOnlyWarn() {
    var unused =
        valid(
            """
            ETCD_PORT=tcp://10.0.0.1:2379 ETCD_SERVICE_HOST=10.0.0.1 ETCD_PORT_2379_TCP_ADDR=10.0.0.1
            ETCD_METRICS_SERVICE_PORT=1 ETCD_VERSION=3.5.9 ETCD_CLIENT_CERT_AUT=true ETCD_=1
            ETCD_LOCK_KEY=leasehold/restart/1 ETCD_LOCK_REV=7
            """);
    assertThat(report.warnings())
        .containsExactly(
            "ignoring unrecognized ETCD_* variables: ETCD_, ETCD_CLIENT_CERT_AUT (did you"
                + " mean ETCD_CLIENT_CERT_AUTH?), ETCD_VERSION");
  }

  @Test
  void usedDirectoryWithoutItsMarkerRefusesVariablesThatChangeSettings() throws IOException {
    write("old/started", "");
    var unused = read("--data-dir DIR/old ETCD_NAME=x ETCD_PROXY=on ETCD_CONFIG_FILE=missing");
    assertThat(report.errors())
        .singleElement()
        .asString()
        .startsWith("ETCD_CONFIG_FILE, ETCD_NAME, ETCD_PROXY: the member's data in")
        .endsWith("old/reads-etcd-variables");
    unused = read("LEASEHOLD_DEFAULT_DATA_DIR=DIR/old ETCD_DATA_DIR=DIR/new");
    assertThat(report.errors()).singleElement().asString().startsWith("ETCD_DATA_DIR: ");
    assertThat(valid("ETCD_DATA_DIR=DIR/old ETCD_NAME=x").name())
        .as("found through them")
        .isEqualTo("x");
    assertThat(valid("--data-dir DIR/old ETCD_VERSION=1").name()).isEqualTo("default");

    write("old/reads-etcd-variables", "");
    assertThat(valid("--data-dir DIR/old ETCD_NAME=x").name()).isEqualTo("x");
  }

  @Test
  void variablesThatLeadAwayFromTheMembersDataAreRefused() throws IOException {
    write("old/started", "");
    write("old/reads-etcd-variables", "");
    String line = "LEASEHOLD_DEFAULT_DATA_DIR=DIR/old ETCD_DATA_DIR=DIR/new";
    var unused = read(line);
    assertThat(report.errors())
        .singleElement()
        .asString()
        .contains("new, where the member would start empty", "old holds", "--data-dir");

    Path chosen = directory.resolve("new");
    assertThat(valid(line + " --data-dir DIR/new").dataDirectory()).isEqualTo(chosen);
    write("new/started", "");
    write("new/reads-etcd-variables", "");
    assertThat(valid(line).dataDirectory()).as("a restart").isEqualTo(chosen);
  }

  @Test
  void unenforcedSecurityFlagIsAnErrorAlsoAfterTheFirstStart() throws IOException {
    write("d/started", "");
    write("d/reads-etcd-variables", "");
    var unused = read("--data-dir DIR/d --client-cert-auth");
    assertThat(report.errors()).singleElement().asString().contains("protects nothing");
    unused = read("--data-dir DIR/d ETCD_CLIENT_CERT_AUTH=true");
    assertThat(report.errors())
        .singleElement()
        .asString()
        .startsWith("ETCD_CLIENT_CERT_AUTH true: protects nothing");
  }

  @Test
  void theCommandOfKubeadmIsAccepted() {
    ServerConfig config =
        valid(
            """
            etcd --advertise-client-urls=https://192.0.2.10:2379 --cert-file=server.crt
            --client-cert-auth=true --data-dir=DIR/etcd --feature-gates=InitialCorruptCheck=true
            --experimental-initial-corrupt-check=true --key-file=server.key --name=cp1
            --initial-advertise-peer-urls=https://192.0.2.10:2380
            --initial-cluster=cp1=https://192.0.2.10:2380 --listen-metrics-urls=http://127.0.0.1:2381
            --listen-client-urls=https://127.0.0.1:2379,https://192.0.2.10:2379
            --listen-peer-urls=https://192.0.2.10:2380 --peer-cert-file=peer.crt
            --peer-client-cert-auth=true --peer-key-file=peer.key --peer-trusted-ca-file=ca.crt
            --snapshot-count=10000 --trusted-ca-file=ca.crt
            --experimental-watch-progress-notify-interval=5s
            """);
    assertThat(config.services().watchProgressMillis()).isEqualTo(5000);
    assertThat(config.security().client().needsCertificate()).isTrue();
    assertThat(report.warnings()).hasSize(2);
  }

  @Test
  void theFileOfEtcdIsRead() throws IOException {
    write(
        "etcd.yaml",
        """
        name: 'infra1'
        data-dir:
        wal-dir:
        initial-cluster:
        discovery:
        proxy: 'off'
        force-new-cluster: false
        quota-backend-bytes: 8.589934592e+09
        grpc-keepalive-interval: 30000000000
        auto-compaction-retention: "1"
        listen-client-urls: https://a:1
        listen-peer-urls: https://a:2
        log-outputs: [stderr]
        socket-options: {reuse-port: true}
        discovery-config: {}
        client-transport-security:
          cert-file: c
          key-file: k
          client-cert-auth: true
          trusted-ca-file: ca
          allowed-cn: [api, backup]
        peer-transport-security:
          cert-file:
          client-cert-auth: false
          auto-tls: True
          allowed-cn:
        """);
    ServerConfig config = valid("--config-file DIR/etcd.yaml");
    assertThat(config.dataDirectory()).isEqualTo(Path.of("infra1.leasehold"));
    assertThat(config.space().quotaBytes()).isEqualTo(8L << 30);
    assertThat(config.clientPort().pingMillis()).isEqualTo(30_000);
    assertThat(config.security().client().files().trustedCa()).isEqualTo(Path.of("ca"));
    assertThat(config.security().client().commonNames()).containsExactly("api", "backup");
    assertThat(config.security().peer().selfSigned()).isNotNull();
    assertThat(report.warnings()).hasSize(2);
  }

  @Test
  void allErrorsAreReportedAtOnce() throws IOException {
    write("f.yaml", "peer-transport-security: {certfile: x}\nnmae: x\nsnapshot-count: many\n");
    var unused =
        read(
            """
            --config-file DIR/f.yaml --bogus 1 --force-new-cluster --discovery-srv example.com
            --listen-client-urls nonsense --cert-file c --key-file k --log-level loud
            --bcrypt-cost 99 ETCD_PROXY=on LEASEHOLD_DATADIR=x
            """);
    assertThat(report.errors()).hasSize(11);
    assertThat(String.join("\n", report.errors()))
        .contains("certfile", "nmae", "many", "--bogus", "leasectl recover", "--initial-cluster")
        .contains("nonsense", "loud", "99", "grpc-proxy", "LEASEHOLD_DATADIR");
  }

  @Test
  void discoveryIsAcceptedOnceTheMembersAreKnown() throws IOException {
    var unused = valid("--discovery-srv example.com --initial-cluster default=http://a:1");
    write("d/started", "");
    unused = valid("--discovery-srv example.com --data-dir DIR/d");
    assertThat(report.warnings()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--name a --name b | name=b",
        "--enable-pprof -name x | name=x",
        "--log-level fatal --log-format console | level=error, format=TEXT",
        "--enable-grpc-gateway=F | servesJson=false",
        "--max-request-bytes 33554432 | requestBytesMax=16777216",
        "--snapshot-count 0 | snapshotEntries=100000",
        "--snapshot-count 1 | snapshotEntries=10",
        "--max-concurrent-streams 4294967295 | callsMax=1000000000",
        "--grpc-keepalive-timeout 0 | pingMillis=0",
        "--grpc-keepalive-interval 1.5s | pingMillis=1500",
        "--watch-progress-notify-interval 0s | watchProgressMillis=600000",
        "--watch-progress-notify-interval 500us | watchProgressMillis=100",
        "--auth-token-ttl 5m | ttlMillis=300000",
        "--listen-client-http-urls http://a:1 | ClientPortSettings[listenUrls=[http://localhost:2379, http://a:1]",
        "--listen-peer-urls http://localhost:2381 | MetricsPortSettings[listenUrls=[]",
        "--listen-peer-urls http://localhost:2,http://a:2 | listenPeer=http://a:2",
        "--listen-peer-urls http://0.0.0.0:2 --initial-advertise-peer-urls http://a:2,http://b:2"
            + " --initial-cluster default=http://a:2,default=http://b:2 | {default=http://a:2}"
      })
  void valuesAreReadAsEtcdReadsThem(String line, String expected) {
    assertThat(valid(line).toString()).containsAnyOf(expected + ",", expected + "]");
  }

  @Test
  void anInvisibleCauseOfASyntaxErrorIsNamed() throws IOException {
    write("f.yaml", "name:\u00a0a\nlog-level: info\n");
    var unused = read("--config-file DIR/f.yaml");
    assertThat(report.errors()).singleElement().asString().contains("non-breaking spaces");
  }

  @Test
  void emptyConfigFileCausesAWarning() throws IOException {
    write("empty.yaml", "\n");
    write("comments.yaml", "# name: x\n");
    for (String line : List.of("empty.yaml", "empty.yaml --name x", "comments.yaml")) {
      var unused = valid("--config-file DIR/" + line);
      assertThat(report.doubts()).singleElement().asString().contains("the file is empty");
    }
    var unused = valid("--config-file DIR/comments.yaml --name x");
    assertThat(report.doubts()).isEmpty();
  }

  @Test
  void dataInsideEtcdsDirectoryHasADirectoryOfItsOwn() throws IOException {
    Path etcd = directory.resolve("d");
    write("d/member/snap/db", "");
    assertThat(valid("--data-dir DIR/d").data())
        .isEqualTo(new DataLocation(etcd.resolve("leasehold-data"), etcd));
    write("d/started", "");
    assertThat(valid("--data-dir DIR/d").dataDirectory()).isEqualTo(etcd);
    write("cleaned/leasehold-data/started", "");
    assertThat(valid("--data-dir DIR/cleaned").data().hasRun()).isTrue();
  }

  @Test
  void randomInputCausesOnlyOneLineErrors() throws IOException {
    List<String> names =
        Stream.concat(
                Arrays.stream(Option.values()).map(Option::flag),
                Stream.of("client-transport-security", "discovery-config", "wal-dir", "proxy", ""))
            .toList();
    String[] parts =
        ("|,|=|-|0|1|9223372036854775807|1e99|.|s|h|µs|http://|https://|a|:|[::]|[|{|}|]|'|\"|\0"
                + "|\n| |true|jwt|ttl=|*|&a |*a|null|default=|%|/|0.0.0.0|:2380")
            .split("\\|", -1);
    Random random = new Random(1);
    for (int round = 0; round < 1000; round++) {
      List<String> arguments = new ArrayList<>(List.of("--config-file", directory + "/f.yaml"));
      Map<String, String> environment = new HashMap<>();
      StringBuilder yaml = new StringBuilder();
      for (int i = 0; i < 4; i++) {
        String name = names.get(random.nextInt(names.size()));
        StringBuilder value = new StringBuilder();
        random.ints(random.nextInt(5), 0, parts.length).forEach(part -> value.append(parts[part]));
        switch (random.nextInt(3)) {
          case 0 -> arguments.addAll(List.of("--" + name, value.toString()));
          case 1 -> environment.put(SettingNames.variableOf("ETCD_", name), value.toString());
          default -> yaml.append(name).append(": ").append(value).append('\n');
        }
      }
      write("f.yaml", round == 0 ? "[".repeat(100_000) : yaml.toString());
      report = new SettingsReport();
      var unused = ServerConfig.read(arguments, environment, Long.MAX_VALUE, report);
      assertThat(report.errors()).noneMatch(line -> line.contains("\n"));
    }
  }

  @Test
  void bitnamisPasswordIsReadFromTheVariableOrItsFileAndNeverShown() throws IOException {
    write("secret", "from file\r\n");
    write("empty", "\n");
    assertThat(valid("ETCD_ROOT_PASSWORD=").auth().rootPassword()).isNull();
    ServerConfig config = valid("ETCD_ROOT_PASSWORD='hidden'");
    assertThat(config.auth().rootPassword())
        .isEqualTo(new RootPassword("ETCD_ROOT_PASSWORD", "'hidden'"));
    assertThat(config.toString() + report.changed()).doesNotContain("'hidden'");
    assertThat(report.warnings()).isEmpty();
    assertThat(
            valid("ETCD_ROOT_PASSWORD=x ETCD_ROOT_PASSWORD_FILE=DIR/secret").auth().rootPassword())
        .isEqualTo(new RootPassword("ETCD_ROOT_PASSWORD_FILE", "from file"));
    for (String wrong : List.of("_FILE=DIR/empty", "_FILE=DIR/missing", "=" + "z".repeat(73))) {
      var unused = read("ETCD_ROOT_PASSWORD" + wrong);
      assertThat(report.errors())
          .singleElement()
          .asString()
          .startsWith("ETCD_ROOT_PASSWORD")
          .doesNotContain("z".repeat(73));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ETCD_ROOT_PASSWORD=p\uFFFDss | ETCD_ROOT_PASSWORD_FILE",
        "--listen-peer-urls http://127.0.0.1:0 --initial-advertise-peer-urls http://a:1 | fixed port",
        "--listen-peer-urls http://127.0.0.1:0 --initial-cluster default=http://a:1 | fixed port",
        "--config-file DIR/misspelt.yaml | unknown key client-transport-security.trusted-ca-fil"
      })
  void valueThatWouldBeReplacedOrDroppedIsRefused(String line, String problem) throws IOException {
    write("misspelt.yaml", "client-transport-security:\n  trusted-ca-fil:\n");
    var unused = read(line);
    assertThat(report.errors()).singleElement().asString().contains(problem);
  }

  @Test
  void peerPortZeroReplacesTheImagesDefault() {
    String image = "LEASEHOLD_DEFAULT_INITIAL_ADVERTISE_PEER_URLS=http://localhost:2380";
    ServerConfig config = valid(image + " --listen-peer-urls http://127.0.0.1:0");
    assertThat(config.cluster().isPeerPortTemporary()).isTrue();
  }

  @Test
  void nameMustFitIntoTheDefaultDataDirectory() {
    var unused = valid("--name " + "n".repeat(245));
    unused = read("--name " + "n".repeat(246));
    assertThat(report.errors()).singleElement().asString().endsWith("set --data-dir");
  }

  @Test
  void refusalBesideANeighboursDirectoryOffersBothReadings() {
    Path neighbour = Path.of("1.1.leasehold");
    assertThat(new AmbiguousValue(Option.NAME, "name", "1.10", "1.1", neighbour, true).refusal())
        .endsWith("name: \"1.1\"; for a new member, change it to name: \"1.10\"");
  }

  @Test
  void keysFromTheSamplesOfOlderEtcdsAreAccepted() throws IOException {
    write(
        "etcd.yaml",
        """
        debug: false
        log-package-levels:
        log-output: default
        peer-transport-security:
          ca-file:
          peer-client-cert-auth: false
        """);
    var unused = valid("--config-file DIR/etcd.yaml");
    assertThat(report.warnings()).hasSize(2);
    write("etcd.yaml", "peer-transport-security: {ca-file: ca, peer-client-cert-auth: true}");
    unused = read("--config-file DIR/etcd.yaml");
    assertThat(report.errors()).as("no protection is dropped in silence").hasSize(2);
  }

  @Test
  void valuesInTheFileAreReadAsWritten() throws IOException {
    write(
        "f.yaml",
        """
        name: 1.10
        data-dir: ~
        audit-log: Null
        initial-cluster-token: 1234e5678
        quota-backend-bytes: 100000000.0
        """);
    ServerConfig config = valid("--config-file DIR/f.yaml");
    assertThat(config.dataDirectory()).isEqualTo(Path.of("1.10.leasehold"));
    assertThat(config.auth().auditLog()).isNull();
    assertThat(config.cluster().token()).isEqualTo("1234e5678");
    assertThat(config.space().quotaBytes()).isEqualTo(100_000_000);
  }

  private void startMember(String folder, String name, String token) throws Exception {
    ClusterIdentity cluster = ClusterIdentity.ofNew(token, Map.of(name, new PeerAddress("a", 1)));
    try (DataDirectory data =
        DataDirectory.open(directory.resolve(folder), name, cluster.id(), () -> 1)) {
      ClusterFile.write(data.root(), MemberIdentity.ofInitialMember(cluster, name));
      data.establish();
      data.markStarted();
    }
  }

  @Test
  void dataUnderTheOtherReadingOfAValueIsRefusedWithTheEdit() throws Exception {
    startMember("numbers", "1.1", "~");
    startMember("text", "1.10", "leasehold");
    write("f.yaml", "name: 1.10\ninitial-cluster-token: ~\n");
    assertThat(StartCheck.data(valid("--config-file DIR/f.yaml --data-dir DIR/numbers")))
        .satisfiesExactly(
            line -> assertThat(line).endsWith("change the line to name: \"1.1\""),
            line -> assertThat(line).endsWith("to initial-cluster-token: \"~\""));
    assertThat(StartCheck.data(valid("--config-file DIR/f.yaml --data-dir DIR/text"))).isEmpty();

    write("f.yaml", "name: \"1.1\"\ninitial-cluster-token: \"~\"\n");
    ServerConfig edited = valid("--config-file DIR/f.yaml --data-dir DIR/numbers");
    assertThat(StartCheck.data(edited)).isEmpty();
  }

  @Test
  void anAdvertisedHostIsGuessedOnlyIfNoneIsSet() {
    String listening = "--listen-client-urls http://0.0.0.0:2379";
    assertThat(valid(listening).clientPort().guessesAdvertisedHost()).isTrue();
    assertThat(
            valid(listening + " --advertise-client-urls http://n1:2379")
                .clientPort()
                .guessesAdvertisedHost())
        .isFalse();
  }
}
