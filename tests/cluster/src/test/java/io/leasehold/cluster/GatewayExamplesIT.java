package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Distribution;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the curl commands in the docs run unchanged and print what their page shows. */
@Timeout(120)
@Tag("tools")
final class GatewayExamplesIT {
  private static final Path PAGE = Distribution.ROOT.resolve("docs/use/gateway.md");

  /** Where the page finds a member. */
  private static final String URL = "http://127.0.0.1:2379";

  private static final int COMMANDS_MIN = 13;

  @TempDir Path home;

  @Test
  void documentedCommandsPrintTheDocumentedOutput() throws Exception {
    assumeTrue(
        HostPrograms.works("curl", "--version"), "curl is not installed (Debian package curl)");
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      run("http://" + cluster.member(0).endpoint(), "");
    }
  }

  /** With users, too: a certificate names its holder over HTTP as well. */
  @Test
  void documentedCommandsWorkWithTlsAndAuth() throws Exception {
    assumeTrue(
        HostPrograms.works("curl", "--version"), "curl is not installed (Debian package curl)");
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
    List<PageExample> examples = PageExample.read(PAGE, "curl ");
    examples.addAll(
        PageExample.read(PAGE.resolveSibling("../reference/lock-protocol.md"), "curl "));
    assertThat(examples).hasSizeGreaterThanOrEqualTo(COMMANDS_MIN);
    for (PageExample example : examples) {
      String command = example.command().replace(URL, url).replace("curl ", "curl " + options);
      ProcessBuilder shell =
          new ProcessBuilder("sh", "-c", command).redirectError(ProcessBuilder.Redirect.INHERIT);
      String output = HostPrograms.attempt("", shell).output();
      assertThat(plain(output)).as(command).isEqualTo(plain(example.output()));
    }
  }

  /** Returns a text without what differs from cluster to cluster. */
  private static String plain(String output) {
    return output
        .strip()
        .replaceAll("\"header\":\\{[^{}]*}", "\"header\":{...}")
        .replaceAll("(_revision|token)\":\"\\d+\"", "$1\":\"0\"");
  }
}
