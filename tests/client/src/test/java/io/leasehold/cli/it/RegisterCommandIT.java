package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code leasectl register} as a separate process. */
@Tag("tools")
final class RegisterCommandIT extends WithLeasectl {
  @Test
  void theKeyExistsOnlyWhileTheCheckPassesAndLeasectlRuns() throws IOException {
    Path check = Files.writeString(home.resolve("check"), "exit 3");
    ChildProcess program =
        run(
            "register",
            "services/web/1",
            "a:80",
            "--check",
            ". " + check,
            "--interval=100ms",
            "--ttl=2");
    program.awaitOutput("services/web/1 is not registered: the check exited with 3");
    assertThat(entries("services/web/")).isEmpty();

    Files.writeString(check, "true");
    program.awaitOutput("is registered");
    assertThat(entries("services/web/").get(0).value().text()).isEqualTo("a:80");

    Files.writeString(check, "sleep 600");
    program.awaitOutput("the check has not ended within the TTL");
    assertThat(entries("services/web/")).isEmpty();

    Files.writeString(check, "true");
    Conditions.await("it is back", SOON, () -> entries("services/web/").size() == 1);
    program.signal("TERM");
    assertThat(program.awaitExit()).isZero();
    assertThat(entries("services/web/")).isEmpty();
  }

  @Test
  void coreDnsServesTheInstancesAsTheDocsSay() throws IOException {
    assumeTrue(
        HostPrograms.works("coredns", "-version") && HostPrograms.works("dig", "-v"),
        "CoreDNS (conda-forge package coredns) or dig is not installed");
    List<String> blocks =
        Pattern.compile("(?s)```\\w*\n(.*?)```")
            .matcher(Files.readString(Distribution.ROOT.resolve("docs/use/shell.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
    String port = "" + FreePorts.run(1);
    Path corefile =
        Files.writeString(
            home.resolve("Corefile"),
            block(blocks, "etcd {")
                .replace(":1053 {", ":" + port + " {\n bind 127.0.0.1")
                .replaceAll("endpoint .*", "endpoint " + cluster.endpoints().replace(',', ' ')));
    started.add(ChildProcess.start(Map.of(), List.of("coredns", "-conf", corefile.toString())));
    Path healthy = Files.createTempFile(home, "healthy", "");
    String register =
        block(blocks, "register /skydns")
            .replaceAll("--check '.*'", "--check 'test -e " + healthy + "'");
    started.add(
        ChildProcess.start(
            Map.of("LEASECTL_ENDPOINTS", cluster.endpoints()),
            List.of("sh", "-c", Distribution.ROOT + "/" + register)));

    List<String> example = block(blocks, "$ dig").replace("1053", port).lines().toList();
    for (int i = 0; i < example.size(); i += 2) {
      awaitAnswer(example.get(i), example.get(i + 1));
    }
    Files.delete(healthy);
    awaitAnswer(example.get(0), "");
  }

  private static String block(List<String> blocks, String text) {
    return blocks.stream().filter(block -> block.contains(text)).findFirst().orElseThrow();
  }

  private static void awaitAnswer(String prompt, String answer) {
    Conditions.await(
        prompt + " prints " + answer,
        SOON,
        () -> HostPrograms.run("sh", "-c", prompt.substring(2)).strip().equals(answer));
  }
}
