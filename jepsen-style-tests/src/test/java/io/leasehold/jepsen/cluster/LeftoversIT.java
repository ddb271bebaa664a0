package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.Repository;
import io.leasehold.harness.RunTag;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(240)
@Tag("long")
final class LeftoversIT {
  /** Larger than the log that etcd reserves before it starts. */
  private static final int DISK_MEBIBYTES = 320;

  @TempDir private Path home;

  static ClusterPlan plan(Path home) {
    ClusterPlan plan = ClusterPlan.of(home, ServerProgram.LEASEHOLD).withSize(1);
    return LoopDisk.reasonMissing() == null ? plan.withDiskMebibytes(DISK_MEBIBYTES) : plan;
  }

  @ParameterizedTest
  @EnumSource(names = {"PROCESS", "NETNS"})
  void leftoversOfACrashedRunAreRemovedByTheNext(FaultBackend backend) throws Exception {
    Skips.unless(backend, plan(home));
    Path left = home.resolve("left");
    Process run =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Dleasehold.root=" + Repository.root(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    CrashedRun.class.getName(),
                    left.toString(),
                    backend.name()))
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("run.log").toFile())
            .start();
    assertThat(run.waitFor()).isEqualTo(1);
    assertThat(members(left)).isNotEmpty();

    try (FaultCluster next = backend.open(plan(home.resolve("next")))) {
      assertThat(members(left)).isEmpty();
      assertThat(HostPrograms.run("mount")).doesNotContain(left.toString());
      assertThat(next.members()).hasSize(1);
    }
    if (backend == FaultBackend.NETNS) {
      String tag = "lj" + run.pid();
      assertThat(HostPrograms.run("ip", "netns", "list"))
          .doesNotContain(tag, "lj" + RunTag.currentPid());
      assertThat(HostPrograms.run("nft", "list", "tables"))
          .doesNotContain(tag, "lj" + RunTag.currentPid());
    }
  }

  /** Returns the members whose data lies below a directory. */
  private static List<String> members(Path home) {
    return HostPrograms.run("ps", "-ww", "-e", "-o", "args=")
        .lines()
        .filter(line -> line.contains("--data-dir " + home))
        .toList();
  }
}
