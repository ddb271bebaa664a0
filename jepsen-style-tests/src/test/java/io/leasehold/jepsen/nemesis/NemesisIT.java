package io.leasehold.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.RepeatingTask;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.cluster.ClusterPlan;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.cluster.FaultHooks;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.cluster.Skips;
import io.leasehold.jepsen.nemesis.Schedule.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(900)
@Tag("cluster")
final class NemesisIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path home;

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "PROCESS, KILL|PAUSE|STOP|ROLLING|TRANSFERS|GROW|REPLACE|WIPE|FLIP|WAL_|CPU",
    "PROCESS, CLOCK|SUSPEND|_DISK_|TORN",
    "PROCESS, DISK_FULL|POWER",
    "NETNS, PARTITION|LINKS",
    "RELAY, PARTITION|LATE|BYTES|NAME|NEIGHBOUR"
  })
  void eachFaultHappensAndIsHealedWhileALeaseIsKept(FaultBackend backend, String names) {
    List<Step> steps =
        Stream.of(FaultKind.values())
            .filter(kind -> kind.name().matches(".*(" + names + ").*"))
            .map(kind -> new Step(kind, 1, 500, 2000))
            .toList();
    ClusterPlan plan =
        ClusterPlan.of(home, ServerProgram.LEASEHOLD, "--snapshot-count", "100")
            .withSpares(2)
            .withHooks(new FaultHooks(true, backend == FaultBackend.NETNS, false, List.of()))
            .withDiskMebibytes(names.contains("POWER") ? 256 : 0);
    Skips.unless(backend, plan);
    try (FaultCluster cluster = backend.open(plan)) {
      cluster.start();
      long lease = cluster.leader().grant(0, 900).getID();
      RepeatingTask writer = new RepeatingTask("writer", round -> write(cluster));
      try (writer) {
        assertThat(
                new Nemesis(cluster, new RunClock())
                    .until(
                        Long.MAX_VALUE,
                        new Schedule(steps),
                        report -> assertThat(report.window()).as("%s", report).isPresent()))
            .isEmpty();
      }

      assertThat(cluster.running()).isEqualTo(cluster.regulars());
      assertThat(cluster.leader().timeToLive(lease, false).getTTL()).isPositive();
    }
  }

  private static void write(FaultCluster cluster) throws InterruptedException {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    for (MemberProcess member : cluster.running()) {
      var unused = member.send(KVGrpc.getPutMethod(), put);
    }
    Thread.sleep(100);
  }

  @Test
  void hangingDisksCountOnceASyncOfAnyVictimHangs() throws InterruptedException {
    ClusterPlan plan =
        ClusterPlan.of(home, ServerProgram.LEASEHOLD)
            .withHooks(new FaultHooks(true, false, false, List.of()));
    Skips.unless(FaultBackend.PROCESS, plan);
    try (FaultCluster cluster = FaultBackend.PROCESS.open(plan)) {
      cluster.start();
      MemberProcess withoutSyncs = cluster.othersThan(cluster.leader()).get(0);
      withoutSyncs.kill();
      Fault ofOne = hang(cluster, List.of(withoutSyncs));
      Fault ofAll = hang(cluster, cluster.regulars());

      write(cluster);

      Conditions.await("the fault of all counts", Duration.ofSeconds(20), ofAll::hasHappened);
      assertThat(ofOne.hasHappened()).isFalse();
      ofAll.heal();
    }
  }

  private static Fault hang(FaultCluster cluster, List<? extends MemberProcess> victims) {
    Fault fault = new Fault(Effect.HANGING_DISK, cluster, victims, new Random(1), Duration.ZERO);
    fault.inject();
    return fault;
  }

  @Test
  void faultsThatFailOrHaveNoEffectAreReportedAndHealed() {
    try (FaultCluster cluster =
        FaultBackend.PROCESS.open(ClusterPlan.of(home, ServerProgram.LEASEHOLD).withSize(1))) {
      cluster.start();
      // The first fails with its member frozen, for lack of a shim. The second has no successor.
      Schedule schedule =
          Schedule.script(
              new Step(FaultKind.SUSPEND_ONE, 1, 0, 1),
              new Step(FaultKind.LEADER_TRANSFERS, 1, 0, 1),
              new Step(FaultKind.PAUSE_ONE, 1, 0, 1));

      assertThat(new Nemesis(cluster, new RunClock()).until(Long.MAX_VALUE, schedule, report -> {}))
          .containsExactly(
              "SUSPEND_ONE: java.lang.NullPointerException: the plan has no shim",
              "LEADER_TRANSFERS: tried in vain",
              "SUSPEND_ONE: tried in vain");

      cluster.member(0).freeze();
      Thread.currentThread().interrupt();
      ((Cluster<?>) cluster).close();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(cluster.running()).isEmpty();
    }
  }
}
