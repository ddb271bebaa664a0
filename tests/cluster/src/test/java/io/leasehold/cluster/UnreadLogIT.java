package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Backend;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member serves and exits while its standard error is a full pipe. */
@Timeout(180)
@Tag("cluster")
final class UnreadLogIT {
  @Test
  void memberBecomesLeaderAndExits(@TempDir Path home) {
    String pipe = home.resolve("pipe").toString();
    HostPrograms.run("mkfifo", pipe);
    // Only the member can read the pipe, and does not. The filler ends when the member does.
    List<String> command =
        new ArrayList<>(
            List.of("sh", "-c", "exec 2<>\"$0\"; yes >\"$0\" 2>&1 & exec \"$@\"", pipe));
    command.addAll(Distribution.command("96m", List.of()));

    try (LoopbackCluster cluster = LoopbackCluster.start(home, "96m", 1)) {
      MemberProcess member = cluster.member(0);
      member.kill();
      member.runBy(Backend.processes(command, Map.of()));
      member.start();
      cluster.awaitReady();
      assertThat(member.grant(0, 60).getTTL()).isEqualTo(60);
      assertThat(member.stop()).isZero();

      member.start("--no-such-flag");
      assertThat(member.awaitExit()).isEqualTo(2);
    }
  }
}
