package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Compose;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs commands in a copy of the checkout's compose files, whose folder has an unusual name. */
record ComposeCheckout(Path folder) {
  /**
   * Copies the files, or skips the test without an engine, Compose and the image.
   *
   * @param address where the members' ports are published
   */
  static ComposeCheckout create(Path parent, String address) throws IOException {
    String reason = Compose.reasonMissing();
    assumeTrue(reason == null, String.valueOf(reason));
    assumeTrue(HostPrograms.works("docker", "compose", "version"), "docker has no compose plugin");
    Path folder =
        Files.createDirectory(parent.resolve("My Locks " + ProcessHandle.current().pid()));
    ComposeCheckout checkout = new ComposeCheckout(folder);
    checkout.run(
        "(cd '%s' && tar -cf - --exclude .env docker-compose.yml deploy/*.yml deploy/leasehold-compose clients/examples/compose) | tar -xf -"
            .formatted(SourceTree.ROOT));
    Files.writeString(folder.resolve(".env"), "LEASEHOLD_BIND=" + address);
    return checkout;
  }

  /** Returns the commands of docs/run/compose.md, for clients whose longest TTL is 2 seconds. */
  static String documented(String command) {
    return String.join("\n", Packages.code("deploy/leasehold-compose " + command))
        .replaceAll(" 60$", " 2");
  }

  /** Returns the output of a script, which must succeed. */
  String run(String script) {
    try (ChildProcess shell =
        ChildProcess.start(
            Map.of("LEASEHOLD_IMAGE", Compose.IMAGE),
            List.of("sh", "-ec", "cd \"$0\"\n" + script, folder.toString()))) {
      assertThat(shell.awaitExit(Duration.ofMinutes(10))).as(shell::output).isZero();
      return shell.output();
    }
  }
}
