package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Distribution;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.OptionalPrograms;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the commands in {@code docs/use/gateway.md} run unchanged and print what the page
 * shows.
 */
@Timeout(120)
@Tag("tools")
final class GatewayExamplesIT {
  private static final Path PAGE = Distribution.ROOT.resolve("docs/use/gateway.md");

  /** Where the page finds a member. */
  private static final String URL = "http://127.0.0.1:2379";

  private static final Pattern BLOCK = Pattern.compile("```\n(\\$ curl .*?)```", Pattern.DOTALL);
  private static final int COMMANDS_MIN = 8;

  @TempDir Path home;

  /** A command and what the page says that it prints. */
  private record Example(String command, String output) {}

  @Test
  void commandsOfThePagePrintWhatItShows() throws Exception {
    OptionalPrograms.assume(
        OptionalPrograms.isInstalled("curl", "--version"),
        "curl is not installed (Debian package curl)");
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      run("http://" + cluster.member(0).endpoint(), "");
    }
  }

  /** With users, too: a certificate names its holder over HTTP as well. */
  @Test
  void theyDoSoInAClosedClusterWithTheFilesThatThePageNames() throws Exception {
    OptionalPrograms.assume(
        OptionalPrograms.isInstalled("curl", "--version"),
        "curl is not installed (Debian package curl)");
    String files = "--cacert certs/ca.pem --cert certs/billing.pem --key certs/billing.key";
    assertThat(Files.readString(PAGE)).contains("`" + files + "`");
    TlsFixtures tls = new TlsFixtures(home.resolve("certs"));
    tls.clientOf("billing");
    try (LoopbackCluster cluster =
        LoopbackCluster.startSecured(
            Server.LEASEHOLD,
            home.resolve("members"),
            "384m",
            1,
            tls.clientOf(FirstUsers.ROOT),
            tls.flags())) {
      FirstUsers.add(cluster.member(0).channel(), "billing");
      run(
          "https://" + cluster.member(0).endpoint(),
          files.replace("certs/", home.resolve("certs") + "/") + " ");
    }
  }

  /**
   * Runs the commands in order.
   *
   * @param options curl options in addition to those on the page
   */
  private static void run(String url, String options) throws Exception {
    List<Example> examples = examples();
    assertThat(examples).hasSizeGreaterThanOrEqualTo(COMMANDS_MIN);
    for (Example example : examples) {
      String command = example.command().replace(URL, url).replace("curl ", "curl " + options);
      Process process =
          new ProcessBuilder("sh", "-c", command)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(plain(output)).as(command).isEqualTo(plain(example.output()));
    }
  }

  private static List<Example> examples() throws IOException {
    List<Example> examples = new ArrayList<>();
    Matcher blocks = BLOCK.matcher(Files.readString(PAGE));
    while (blocks.find()) {
      for (String example : blocks.group(1).split("(?m)^\\$ ", -1)) {
        if (!example.isBlank()) {
          int end = endOfCommand(example);
          examples.add(new Example(example.substring(0, end), example.substring(end)));
        }
      }
    }
    return examples;
  }

  /** Returns the end of the first line that is not within quotes. */
  private static int endOfCommand(String example) {
    boolean isQuoted = false;
    for (int i = 0; i < example.length(); i++) {
      isQuoted ^= example.charAt(i) == '\'';
      if (!isQuoted && example.charAt(i) == '\n') {
        return i;
      }
    }
    return example.length();
  }

  /** Returns a text without what differs from cluster to cluster. */
  private static String plain(String output) {
    return output
        .strip()
        .replaceAll("\"header\":\\{[^{}]*}", "\"header\":{...}")
        .replaceAll("_revision\":\"\\d+\"", "_revision\":\"0\"");
  }
}
