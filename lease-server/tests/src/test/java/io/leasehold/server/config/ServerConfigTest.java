package io.leasehold.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerConfigTest {
  @TempDir Path directory;

  private static ServerConfig config(String... arguments) throws ConfigurationException {
    return ServerConfig.of(List.of(arguments), Map.of());
  }

  @Test
  void withoutSettingsAMemberIsAClusterOfItsOwn() throws Exception {
    ServerConfig config = config();
    assertThat(config.name()).isEqualTo("default");
    assertThat(config.dataDirectory()).isEqualTo(Path.of("default.leasehold"));
    assertThat(config.clientPort().listenUrls()).containsExactly(new HttpUrl("localhost", 2379));
    assertThat(config.clientPort().advertisedUrls())
        .containsExactly(new HttpUrl("localhost", 2379));
    assertThat(config.cluster().listenPeer()).isEqualTo(new HttpUrl("localhost", 2380));
    assertThat(config.cluster().initialMembers())
        .containsExactly(Map.entry("default", new HttpUrl("localhost", 2380)));
    assertThat(config.cluster().isExisting()).isFalse();
    assertThat(config.engine().heartbeatMillis()).isEqualTo(100);
    assertThat(config.engine().electionTimeoutMillis()).isEqualTo(1000);
    assertThat(config.services().ttlBounds().minMillis()).isEqualTo(2000);
    assertThat(config.engine().checkpointIntervalMillis()).isEqualTo(60_000);
    assertThat(config.services().requestBytesMax()).isEqualTo(1_572_864);
    assertThat(config.space().historyRetention())
        .isEqualTo(new HistoryRetention(3_600_000, 10_000, 300_000));
    assertThat(config.log().format()).isEqualTo(LogSettings.Format.TEXT);
  }

  @Test
  void everySettingIsRead() throws Exception {
    ServerConfig config =
        config(
            "--name=n2",
            "--data-dir",
            "/tmp/n2",
            "--listen-client-urls",
            "http://0.0.0.0:2379,HTTP://[::1]:2379",
            "--advertise-client-urls",
            "http://n2.example:2379",
            "--listen-peer-urls",
            "http://0.0.0.0:2380",
            "--initial-advertise-peer-urls",
            "http://n2.example:2380",
            "--initial-cluster",
            "n1=http://n1.example:2380,n2=http://n2.example:2380",
            "--initial-cluster-state",
            "existing",
            "--initial-cluster-token",
            "prod",
            "--replace-member",
            "--heartbeat-interval",
            "50",
            "--election-timeout",
            "500",
            "--snapshot-count",
            "500",
            "--quota-backend-bytes",
            "4294967296",
            "--max-request-bytes",
            "1048576",
            "--lease-checkpoint-interval",
            "500ms",
            "--lease-revoke-rate",
            "1000",
            "--min-lease-ttl",
            "5",
            "--listen-metrics-urls",
            "http://0.0.0.0:2381",
            "--log-level",
            "debug",
            "--leader-lease=false",
            "--log-format",
            "json");
    assertThat(config.name()).isEqualTo("n2");
    assertThat(config.clientPort().listenUrls())
        .containsExactly(new HttpUrl("0.0.0.0", 2379), new HttpUrl("::1", 2379));
    assertThat(config.clientPort().listenUrls().get(1)).hasToString("http://[::1]:2379");
    assertThat(config.cluster().initialMembers()).hasSize(2);
    assertThat(config.cluster().isExisting()).isTrue();
    assertThat(config.cluster().isReplacement()).isTrue();
    assertThat(config.cluster().token()).isEqualTo("prod");
    assertThat(config.engine().snapshotEntries()).isEqualTo(500);
    assertThat(config.space().quotaBytes()).isEqualTo(4_294_967_296L);
    assertThat(config.engine().checkpointIntervalMillis()).isEqualTo(500);
    assertThat(config.engine().revokeRatePerSecond()).isEqualTo(1000);
    assertThat(config.engine().usesLeaderLease()).isFalse();
    assertThat(config.services().ttlBounds().minMillis()).isEqualTo(5000);
    assertThat(config.log().level()).isEqualTo("debug");
    assertThat(config.log().format()).isEqualTo(LogSettings.Format.JSON);
  }

  @Test
  void wildcardListenerAdvertisesAConnectableAddress() throws Exception {
    for (String everywhere : List.of("http://0.0.0.0", "http://[::]")) {
      ServerConfig config =
          config(
              "--listen-client-urls", everywhere + ":1", "--listen-peer-urls", everywhere + ":2");
      assertThat(config.clientPort().listenUrls().get(0)).hasToString(everywhere + ":1");
      assertThat(config.clientPort().listenUrls().get(0).isWildcard()).isTrue();
      HttpUrl advertised = config.clientPort().advertisedUrls().get(0);
      assertThat(advertised.isWildcard()).isFalse();
      assertThat(advertised.port()).isEqualTo(1);
      assertThat(config.cluster().listenPeer()).hasToString(everywhere + ":2");
      assertThat(config.cluster().initialMembers())
          .containsExactly(Map.entry("default", new HttpUrl(advertised.host(), 2)));
    }
  }

  @Test
  void restartedMemberMayAdvertiseAUrlNotInInitialCluster() throws Exception {
    String[] settings = {
      "--data-dir",
      directory.toString(),
      "--initial-cluster",
      "default=http://former:1,other=http://other:1",
      "--initial-advertise-peer-urls",
      "http://[::1]:2"
    };
    // Left by a first start that never reached the other members, so its settings cannot be
    // trusted.
    Files.writeString(directory.resolve("member.properties"), "");
    assertThatThrownBy(() -> config(settings)).hasMessageContaining("they must match");
    for (String mark : List.of("started", "recorded")) {
      Path file = Files.writeString(directory.resolve(mark), "");
      assertThat(config(settings).cluster().initialMembers())
          .containsExactly(
              Map.entry("default", new HttpUrl("::1", 2)),
              Map.entry("other", new HttpUrl("other", 1)));
      Files.delete(file);
    }
  }

  @Test
  void restartedMemberNeedNotBeInInitialCluster() throws Exception {
    String[] settings = {
      "--data-dir",
      directory.toString(),
      "--initial-cluster",
      "other=http://other:1",
      "--initial-advertise-peer-urls",
      "http://here:2"
    };
    assertThatThrownBy(() -> config(settings)).hasMessageContaining("does not name this member");
    Files.writeString(directory.resolve("started"), "");
    assertThat(config(settings).cluster().initialMembers())
        .containsExactly(
            Map.entry("default", new HttpUrl("here", 2)),
            Map.entry("other", new HttpUrl("other", 1)));
  }

  @Test
  void flagsWinOverEnvironmentAndEnvironmentOverFile() throws Exception {
    Path file = write("name: from-file\nlog-level: error\nsnapshot-count: 77\nlog-format: json\n");
    ServerConfig config =
        ServerConfig.of(
            List.of("--config-file", file.toString(), "--name", "from-flag"),
            Map.of(
                "LEASEHOLD_NAME", "from-environment",
                "LEASEHOLD_LOG_LEVEL", "warn",
                "PATH", "/bin"));
    assertThat(config.name()).isEqualTo("from-flag");
    assertThat(config.log().level()).isEqualTo("warn");
    assertThat(config.engine().snapshotEntries()).isEqualTo(77);
    assertThat(config.log().format()).isEqualTo(LogSettings.Format.JSON);
  }

  @Test
  void allowedHostsAndOriginsComeFromUrlsWhitelistAndCors() throws Exception {
    BrowserAccess browsers =
        config(
                "--listen-client-urls=http://[::1]:1",
                "--advertise-client-urls=http://n1.example:1",
                "--host-whitelist=lease.example, other",
                "--cors=https://console.example:8443")
            .browsers();
    assertThat(browsers.hosts())
        .containsExactlyInAnyOrder("::1", "n1.example", "lease.example", "other");
    assertThat(browsers.origins()).containsExactly("https://console.example:8443");
    assertThat(config().browsers().origins()).isEmpty();
  }

  @Test
  void listOptionsMayBeYamlLists() throws Exception {
    Path file =
        write(
            """
            name: a
            listen-peer-urls: http://a:2380
            initial-cluster:
              - a=http://a:2380
              - b=http://b:2380
            """);
    ServerConfig config =
        ServerConfig.of(List.of(), Map.of("LEASEHOLD_CONFIG_FILE", file.toString()));
    assertThat(config.cluster().initialMembers().keySet()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--nmae n1 | --nmae: unknown option; did you mean --name?",
        "--election-timout=5 | --election-timout: unknown option; did you mean --election-timeout?",
        "--zzzzzzzzz 1 | --zzzzzzzzz: unknown option; --help lists all options",
        "stray | stray: not an option; options begin with -- (see --help)",
        "--name | --name: has no value; use --name NAME",
        "--name a/b | --name a/b: not a valid name; use up to 512 letters, digits, dots, dashes and"
            + " underscores",
        "--listen-client-urls nonsense | --listen-client-urls nonsense: is not an http URL; use http://HOST:PORT",
        "--listen-client-urls https://h:1 | https://h:1: TLS needs a certificate; set --cert-file"
            + " and --key-file, or --auto-tls",
        "--listen-client-urls http://h | --listen-client-urls http://h: has no port between 0 and"
            + " 65535; use http://HOST:PORT",
        "--listen-client-urls http://h:70000 | --listen-client-urls http://h:70000: has no port"
            + " between 0 and 65535; use http://HOST:PORT",
        "--listen-client-urls http://h:1/x | --listen-client-urls http://h:1/x: has a path or"
            + " query; use http://HOST:PORT",
        "--listen-peer-urls http://a:0 --initial-cluster default=http://a:1,x=http://b:1 | --listen-peer-urls http://a:0: has port 0; specify the port that other members connect to",
        "--listen-peer-urls http://a:0 --initial-cluster-state existing | --listen-peer-urls http://a:0: has port 0; specify the port that other members connect to",
        "--initial-cluster default=http://a:0 | --initial-cluster default=http://a:0: http://a:0 has port 0; specify the port that other members connect to",
        "--data-dir ~/data | --data-dir ~/data: only a shell expands ~; specify the directory's full path",
        "--auth-token jwt,jwks=k | --auth-token jwt,jwks=k: has no audience, so tokens that were issued for other services would be accepted; add audience=NAME with the aud claim of the tokens for this cluster",
        "--listen-peer-urls http://0.0.0.0:2379 | --listen-peer-urls http://0.0.0.0:2379: the member also listens on http://localhost:2379; give each URL a port of its own",
        "--initial-cluster default=http://a:1,default=http://b:2 | --initial-cluster"
            + " default=http://a:1,default=http://b:2: two members are named default; give each its"
            + " own name",
        "--initial-cluster default=http://a:1,x=http://a:1 | --initial-cluster"
            + " default=http://a:1,x=http://a:1: two members have http://a:1; give each its own"
            + " URL",
        "--name c --initial-cluster a=http://a:1 | --initial-cluster a=http://a:1: does not name"
            + " this member, c; add c=http://localhost:2380, or correct --name",
        "--listen-client-urls http://::1:2379 | --listen-client-urls http://::1:2379: has an IPv6"
            + " address without brackets, as in [::1]:2379; use http://HOST:PORT",
        "--initial-cluster default=http://0.0.0.0:1 | --initial-cluster default=http://0.0.0.0:1:"
            + " other members cannot connect to http://0.0.0.0:1; specify the host that they should use",
        "--initial-advertise-peer-urls http://[::]:1 | --initial-advertise-peer-urls http://[::]:1:"
            + " other members cannot connect to http://[::]:1; specify the host that they should use",
        "--initial-advertise-peer-urls http://b:1 --initial-cluster default=http://a:1 |"
            + " --initial-cluster default=http://a:1: default is at http://a:1 here and at"
            + " http://b:1 in --initial-advertise-peer-urls; they must match",
        "--initial-cluster a | --initial-cluster a: a is not NAME=URL; use NAME=http://HOST:PORT"
            + " for each member",
        "--election-timeout 300 | --election-timeout 300: less than 5 heartbeat intervals of 100"
            + " ms; raise it to 500 or lower --heartbeat-interval",
        "--heartbeat-interval ten | --heartbeat-interval ten: not a whole number; specify one from 5"
            + " to 50000",
        "--heartbeat-interval 0 | --heartbeat-interval 0: out of range; specify a number from 5 to"
            + " 50000",
        "--lease-checkpoint-interval 5 | --lease-checkpoint-interval 5: not a duration; use 500ms, 5s, 2m or 1h",
        "--auto-compaction-retention 1x | --auto-compaction-retention 1x: not a duration; use 30m, 1h or 1h30m, or a number of hours",
        "--auto-compaction-mode revision --auto-compaction-retention 1h |"
            + " --auto-compaction-retention 1h: not a number of revisions; use one such as 1000,"
            + " or set --auto-compaction-mode to periodic",
        "--auto-compaction-mode hourly | --auto-compaction-mode hourly: unknown value; use one of periodic, revision",
        "--min-lease-ttl 1 | --min-lease-ttl 1: out of range; specify a number from 2 to 9000000000",
        "--log-level loud | --log-level loud: unknown value; use one of trace, debug, info, warn, error",
        "--cors *,x.example | --cors *,x.example: x.example is not an origin; use https://HOST"
            + " without a path, or *",
        "--host-whitelist n1:2379 | --host-whitelist n1:2379: n1:2379 is not a host; use a host name without a scheme or port",
        "--initial-cluster-state old | --initial-cluster-state old: unknown value; use one of new, existing",
        "--config-file /no/such/file | --config-file /no/such/file: no such file; check the path"
      })
  void badFlagIsOneLineThatNamesItAndSaysWhatToDo(String line, String message) {
    assertThatThrownBy(() -> config(line.strip().split(" ")))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(message);
  }

  /** As etcd reads them: a number is hours, or revisions, and 0 switches compaction off. */
  @ParameterizedTest
  @CsvSource({
    "periodic, 1h, 3600000, 0, 3600000",
    "periodic, 2, 7200000, 0, 3600000",
    "periodic, 30m, 1800000, 0, 1800000",
    "periodic, 1h30m, 5400000, 0, 3600000",
    "periodic, 1.5h, 5400000, 0, 3600000",
    "periodic, 10s, 10000, 0, 10000",
    "periodic, 0, 0, 0, 0",
    "periodic, 0s, 0, 0, 0",
    "revision, 1000, 0, 1000, 300000",
    "revision, 0, 0, 0, 0"
  })
  void retentionIsReadAsEtcdDoes(
      String mode, String retention, long millis, long revisions, long intervalMillis)
      throws Exception {
    HistoryRetention read =
        config("--auto-compaction-mode", mode, "--auto-compaction-retention", retention)
            .space()
            .historyRetention();
    assertThat(read).isEqualTo(new HistoryRetention(millis, revisions, intervalMillis));
    assertThat(read.isOff()).isEqualTo(millis + revisions == 0);
  }

  @Test
  void withoutARetentionTheModeRevisionKeepsSomeRevisions() throws Exception {
    assertThat(config("--auto-compaction-mode=revision").space().historyRetention())
        .isEqualTo(new HistoryRetention(0, 10_000, 300_000));
  }

  @Test
  void logLevelIgnoresCaseWhitespaceAndQuotes() throws Exception {
    Map<String, String> levels =
        Map.of(
            "INFO", "info",
            "Warning", "warn",
            " debug\r\n", "debug",
            "\"error\"", "error",
            "'trace'", "trace");
    for (Map.Entry<String, String> level : levels.entrySet()) {
      ServerConfig config =
          ServerConfig.of(List.of(), Map.of("LEASEHOLD_LOG_LEVEL", level.getKey()));
      assertThat(config.log().level()).isEqualTo(level.getValue());
    }
  }

  @Test
  void everyChoiceIsReadInAnyCase() throws Exception {
    ServerConfig config =
        config("--log-format=JSON", "--initial-cluster-state=Existing", "--replace-member", "True");
    assertThat(config.log().format()).isEqualTo(LogSettings.Format.JSON);
    assertThat(config.cluster().isExisting()).isTrue();
    assertThat(config.cluster().isReplacement()).isTrue();
    assertThat(config.cluster().autoReplaces()).isFalse();
    assertThat(config("--auto-replace-member=TRUE").cluster().autoReplaces()).isTrue();
    assertThat(config("--replace-member=off").cluster().isReplacement()).isFalse();
    assertThatThrownBy(() -> config("--replace-member=maybe"))
        .hasMessage("--replace-member maybe: not a boolean; use true or false");
  }

  @Test
  void quantitiesMayHaveUnits() throws Exception {
    ServerConfig config =
        config(
            "--heartbeat-interval=200ms",
            "--election-timeout=2s",
            "--min-lease-ttl=1m30s",
            "--quota-backend-bytes=8GiB",
            "--max-request-bytes=2 MB",
            "--snapshot-count=200_000",
            "--lease-checkpoint-interval=1M30S");
    assertThat(config.engine().heartbeatMillis()).isEqualTo(200);
    assertThat(config.engine().electionTimeoutMillis()).isEqualTo(2000);
    assertThat(config.services().ttlBounds().minMillis()).isEqualTo(90_000);
    assertThat(config.space().quotaBytes()).isEqualTo(8L << 30);
    assertThat(config.services().requestBytesMax()).isEqualTo(2 << 20);
    assertThat(config.engine().snapshotEntries()).isEqualTo(200_000);
    assertThat(config.engine().checkpointIntervalMillis()).isEqualTo(90_000);
    assertThatThrownBy(() -> config("--quota-backend-bytes=9999999999999T"))
        .isInstanceOf(ConfigurationException.class);
    assertThatThrownBy(() -> config("--lease-checkpoint-interval=5s7"))
        .hasMessageContaining("not a duration");
  }

  @Test
  void theFileMayBeInUtf8OrHaveAByteOrderMark() throws Exception {
    String yaml = "log-level: WARN\r\nname: a\r\n# gr\u00f6\u00dfer\r\n";
    Path file = Files.writeString(directory.resolve("settings.yaml"), yaml);
    assertThat(config("--config-file", file.toString()).log().level()).isEqualTo("warn");
    for (Charset encoding :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      Files.writeString(file, "\ufeff" + yaml, encoding);
      assertThat(config("--config-file", file.toString()).log().level())
          .as(encoding.name())
          .isEqualTo("warn");
    }
  }

  @Test
  void aFileInAnotherEncodingIsRefusedWithTheCause() throws Exception {
    Path file = directory.resolve("settings.yaml");
    for (byte[] bytes :
        List.of(
            "name: a\n# gr\u00f6\u00dfer\n".getBytes(StandardCharsets.ISO_8859_1),
            "name: a\n".getBytes(StandardCharsets.UTF_16LE),
            "name: a\n".getBytes(StandardCharsets.UTF_16BE))) {
      Files.write(file, bytes);
      assertThatThrownBy(() -> config("--config-file", file.toString()))
          .hasMessage(
              "--config-file %s: not in UTF-8, or in UTF-16 with a byte order mark;"
                  + " save the file as UTF-8",
              file);
    }
  }

  @Test
  void buildAndKubernetesServiceVariablesAreIgnored() throws Exception {
    ServerConfig config =
        ServerConfig.of(
            List.of(),
            Map.of(
                "LEASEHOLD_MAVEN_ARGS", "-o",
                "LEASEHOLD_SERVICE_HOST", "10.0.0.1",
                "LEASEHOLD_CLIENT_SERVICE_PORT_GRPC", "2379",
                "LEASEHOLD_PORT", "tcp://10.0.0.1:2379",
                "LEASEHOLD_PORT_2379_TCP_ADDR", "10.0.0.1"));
    assertThat(config.name()).isEqualTo("default");
    assertThatThrownBy(() -> ServerConfig.of(List.of(), Map.of("LEASEHOLD_PORT", "2379")))
        .hasMessageStartingWith("LEASEHOLD_PORT in the environment: unknown option");
  }

  /** A member that is started in a shell with any of them must start. */
  @Test
  void everyVariableThatTheProjectReadsIsKnown() throws Exception {
    Pattern variable = Pattern.compile("LEASEHOLD_[A-Z]+(_[A-Z]+)*");
    Set<String> settings =
        Arrays.stream(Option.values()).map(Option::environment).collect(Collectors.toSet());
    Set<String> unknown = new TreeSet<>();
    int found = 0;
    for (Path file : filesThatUsersRun()) {
      Matcher matcher = variable.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      while (matcher.find()) {
        found++;
        if (!settings.contains(matcher.group().replace("_DEFAULT_", "_"))
            && !ForeignVariables.contains(matcher.group(), "")) {
          unknown.add(file + ": " + matcher.group());
        }
      }
    }
    assertThat(unknown).isEmpty();
    assertThat(found).isGreaterThan(50);
  }

  private static List<Path> filesThatUsersRun() throws IOException {
    Path root = Path.of("../..");
    List<Path> files =
        new ArrayList<>(List.of(root.resolve("leasehold"), root.resolve("docker-compose.yml")));
    for (String name : List.of("deploy", "docs", "tools")) {
      try (Stream<Path> all = Files.walk(root.resolve(name))) {
        files.addAll(all.filter(Files::isRegularFile).toList());
      }
    }
    try (Stream<Path> all = Files.list(root.resolve("clients/examples/java"))) {
      files.addAll(all.filter(Files::isRegularFile).toList());
    }
    return files;
  }

  @Test
  void unknownEnvironmentVariableIsNamed() {
    assertThatThrownBy(() -> ServerConfig.of(List.of(), Map.of("LEASEHOLD_DATADIR", "x")))
        .hasMessage(
            "LEASEHOLD_DATADIR in the environment: unknown option; did you mean"
                + " LEASEHOLD_DATA_DIR?");
  }

  @Test
  void valueFromTheEnvironmentIsNamedAsSuch() {
    assertThatThrownBy(() -> ServerConfig.of(List.of(), Map.of("LEASEHOLD_LOG_LEVEL", "loud")))
        .hasMessageStartingWith("LEASEHOLD_LOG_LEVEL loud: unknown value");
  }

  @Test
  void unknownKeyInTheFileIsNamed() throws Exception {
    Path file = write("name: a\nsnapshotcount: 5\n");
    assertThatThrownBy(() -> config("--config-file", file.toString()))
        .hasMessage(
            "--config-file " + file + ": unknown key snapshotcount; did you mean snapshot-count?");
  }

  @Test
  void invalidYamlIsReportedInOneLineWithItsLocation() throws Exception {
    for (String yaml : List.of("name: [a\nb: }", "name: a\nname: b\n", "\tname: a", "- a\n- b\n")) {
      Path file = write(yaml);
      assertThatThrownBy(() -> config("--config-file", file.toString()))
          .isInstanceOf(ConfigurationException.class)
          .hasMessageStartingWith("--config-file " + file + ": not ")
          .message()
          .doesNotContain("\n");
    }
  }

  @Test
  void documentationListsEveryOption() throws Exception {
    String page = Files.readString(Path.of("../../docs/reference/configuration.md"));
    assertThat(page)
        .as("docs/reference/configuration.md holds the table that Usage.markdownTable() makes")
        .contains(Usage.markdownTable());
  }

  @Test
  void helpNamesEveryOption() {
    for (Option option : Option.values()) {
      assertThat(Usage.help()).contains("--" + option.flag() + " ").contains(option.purpose());
    }
  }

  private Path write(String yaml) throws IOException {
    return Files.writeString(directory.resolve("settings.yaml"), yaml);
  }

  @Test
  void aPasswordInARefusedUrlIsNotRepeated() {
    assertThatThrownBy(
            () -> ServerConfig.of(List.of("--listen-client-urls=http://root:secret@a:1"), Map.of()))
        .hasMessageContaining("has a user")
        .hasMessageNotContaining("secret");
  }
}
