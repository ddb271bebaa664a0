package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests host names with underscores, as compose and Swarm make them, in every place and over TLS.
 */
@Timeout(180)
@Tag("long")
final class HostNamesIT {
  @TempDir Path home;
  private final int port = FreePorts.run(4);

  /** Gives a JVM names for the loopback address. */
  private Map<String, String> names() {
    String option = "-Djdk.net.hosts.file=" + home.resolve("hosts");
    return Map.of("JAVA_TOOL_OPTIONS", option, "LEASECTL_JAVA_OPTS", option);
  }

  private String url(int member, int offset) {
    return "https://stack_n" + member + "_1:" + (port + 2 * (member - 1) + offset);
  }

  private ChildProcess member(int number) {
    String name = "n" + number;
    assertThat(cert("member", name, "stack_" + name + "_1").exitCode()).isZero();
    List<String> flags = new ArrayList<>();
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + home.resolve(name + ".pem"));
      flags.add(side + "key-file=" + home.resolve(name + ".key"));
      flags.add(side + "trusted-ca-file=" + home.resolve("ca.pem"));
    }
    return ChildProcess.start(
        names(),
        Distribution.command("256m", flags),
        "--name=" + name,
        "--data-dir=" + home.resolve(name),
        "--listen-client-urls=" + url(number, 0),
        "--listen-peer-urls=" + url(number, 1),
        "--listen-metrics-urls=",
        "--initial-cluster=n1=" + url(1, 1) + ",n2=" + url(2, 1));
  }

  private HostPrograms.Ended cert(String... words) {
    Stream<String> line = Stream.concat(Stream.of("cert"), Stream.of(words));
    return LeasectlProcess.start(
            Map.of(), Stream.concat(line, Stream.of("--dir=" + home)).toArray(String[]::new))
        .finish();
  }

  private HostPrograms.Ended leasectl(String endpoint, String... words) {
    Map<String, String> environment = new HashMap<>(names());
    environment.put("LEASECTL_ENDPOINTS", endpoint);
    environment.put("LEASECTL_CACERT", home.resolve("ca.pem").toString());
    environment.put("LEASECTL_CERT", home.resolve("root.pem").toString());
    environment.put("LEASECTL_KEY", home.resolve("root.key").toString());
    return LeasectlProcess.start(environment, words).finish();
  }

  @Test
  void membersAndClientsConnectAndCheckTheName() throws IOException {
    Files.writeString(
        home.resolve("hosts"), "127.0.0.1 stack_n1_1 stack_n2_1 stack_n3_1 localhost");
    assertThat(cert("init").exitCode()).isZero();
    assertThat(cert("client", "root").exitCode()).isZero();
    try (ChildProcess n1 = member(1);
        ChildProcess n2 = member(2)) {
      n1.awaitOutput("ready name=n1");
      n2.awaitOutput("ready name=n2");

      assertThat(leasectl(url(1, 0), "put", "k", "v").output()).endsWith("OK\n");
      assertThat(leasectl(url(2, 0), "endpoint", "health", "--cluster").exitCode()).isZero();
      assertThat(
              leasectl(url(1, 0), "member", "add", "n3", "--learner", "--peer-urls=" + url(3, 1))
                  .output())
          .contains("n3=" + url(3, 1));
      assertThat(leasectl("https://stack_n3_1:" + port, "get", "k").output())
          .contains("name matching stack_n3_1")
          .doesNotContain("\tat ");
    }
  }
}
