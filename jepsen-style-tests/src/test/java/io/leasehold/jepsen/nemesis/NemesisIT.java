package io.leasehold.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.client.MemberChoice;
import io.leasehold.jepsen.client.MemberPoll;
import io.leasehold.jepsen.client.ProcessNumbers;
import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.cluster.ClusterPlan;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.cluster.FaultHooks;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.cluster.Skips;
import io.leasehold.jepsen.history.Answer;
import io.leasehold.jepsen.history.Entry;
import io.leasehold.jepsen.history.Entry.MemberState;
import io.leasehold.jepsen.history.Entry.WatchAnswer;
import io.leasehold.jepsen.history.Op;
import io.leasehold.jepsen.history.RecordedKeyRange;
import io.leasehold.jepsen.history.Request;
import io.leasehold.jepsen.nemesis.Schedule.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(400)
final class NemesisIT {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  @TempDir private Path home;

  private final RunClock clock = new RunClock();
  private final ProcessNumbers processes = new ProcessNumbers();
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  private static Step step(FaultKind kind, long lengthMillis) {
    return new Step(kind, 1, 500, lengthMillis);
  }

  private ClusterPlan plan() {
    return ClusterPlan.of(home.resolve("c"), ServerProgram.LEASEHOLD);
  }

  /** Injects faults while a lease is kept. Each must take effect and be healed. */
  private void breakWhileALeaseIsKept(FaultBackend backend, ClusterPlan plan, Step... steps)
      throws InterruptedException {
    Skips.unless(backend, plan);
    try (FaultCluster cluster = backend.open(plan)) {
      cluster.start();
      try (Connections connections = new Connections(cluster);
          LeaseKeeper keeper =
              new LeaseKeeper(
                  LeaseKeeper.Manner.ONE_BY_ONE,
                  connections,
                  MemberChoice.movingOn(cluster.members(), 0),
                  Duration.ofSeconds(2),
                  processes,
                  clock,
                  entries::add);
          MemberPoll poll = new MemberPoll(cluster, Duration.ofMillis(200), clock, entries::add);
          RecordedWatch watch =
              new RecordedWatch(
                  1,
                  connections,
                  "n1",
                  WatchPlan.of(RecordedKeyRange.prefix("k"), 1),
                  RecordedWatch.Reading.ALL_THE_TIME,
                  clock,
                  entries::add)) {
        Client client =
            new Client(
                connections,
                MemberChoice.movingOn(cluster.members(), 0),
                DEADLINE,
                processes,
                clock);
        Op granted = client.call(new Request.Grant(0, 30));
        long lease = granted.answered(Answer.Granted.class).leaseId();
        assertThat(client.call(new Request.Put("key", "value", lease, false)).isOk()).isTrue();
        await("the watcher is told")
            .atMost(DEADLINE)
            .ignoreExceptions()
            .until(
                () -> watch.isOpen() && entries.stream().anyMatch(WatchAnswer.class::isInstance));
        keeper.keep(lease, 30, Duration.ofMillis(500), Duration.ZERO);

        // Renewals are not logged: only writes use the disk.
        Thread writing = new Thread(() -> write(connections, cluster.members()), "writing");
        writing.start();
        List<FaultReport> reports;
        try {
          reports =
              new Nemesis(cluster, clock, report -> System.out.println(report))
                  .run(Schedule.script(steps));
        } finally {
          writing.interrupt();
          writing.join();
        }

        assertThat(keeper.kept()).contains(lease);
        await("the key is still there")
            .atMost(DEADLINE)
            .ignoreExceptions()
            .until(
                () ->
                    client.call(Request.Range.of("key")).answered(Answer.Ranged.class).count()
                        == 1);
        assertThat(cluster.members()).allMatch(cluster::isRunning).noneMatch(cluster::isPaused);
        if (reports.stream().anyMatch(report -> report.kind() == FaultKind.KILL_LEADER)) {
          assertThat(poll.leaderChanges()).isPositive();
        }
        assertThat(entries.stream().filter(MemberState.class::isInstance)).isNotEmpty();
        assertThat(reports).allMatch(FaultReport::hasHappened).allMatch(FaultReport::isClean);
      }
    }
  }

  /** Writes ten times a second to any responding member, until interrupted. */
  private void write(Connections connections, List<String> members) {
    Client client =
        new Client(connections, MemberChoice.movingOn(members, 1), DEADLINE, processes, clock);
    try {
      for (int i = 0; true; i++) {
        client.call(new Request.Put("written", "as number " + i, 0, false));
        Thread.sleep(100);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      // Interrupted while waiting for a response.
      assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }
  }

  @Test
  void processesAreKilledPausedAndRestored() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.PROCESS,
        plan(),
        step(FaultKind.KILL_LEADER, 2000),
        step(FaultKind.PAUSE_LEADER, 3000),
        step(FaultKind.LEADER_TRANSFERS, 3000),
        step(FaultKind.ROLLING_RESTART, 0),
        step(FaultKind.KILL_ALL, 500));
  }

  @Test
  void aMemberThatLostItsDataOrFindsItDamagedComesBack() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.PROCESS, plan(), step(FaultKind.WIPE_ONE, 2000), step(FaultKind.FLIP_LOG, 0));
  }

  @Test
  void membersAreAddedReplacedAndRemoved() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.PROCESS,
        plan().withSpares(2),
        step(FaultKind.GROW_AND_SHRINK, 2000),
        step(FaultKind.REPLACE_LEADER, 0));
  }

  @Test
  void membersAreCutOffInEveryShapeAndReachEachOtherAgain() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.NETNS,
        plan(),
        step(FaultKind.PARTITION_LEADER, 3000),
        step(FaultKind.PARTITION_LEADER_MUTE, 3000),
        step(FaultKind.PARTITION_LEADER_DEAF, 3000),
        step(FaultKind.PARTITION_BRIDGE, 3000),
        step(FaultKind.PARTITION_RING, 3000));
  }

  @Test
  void linksDropStallAndDelayPackets() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.NETNS,
        plan().withHooks(new FaultHooks(false, true, false, List.of())),
        step(FaultKind.LOSSY_LINKS_ALL, 3000),
        step(FaultKind.SLOW_LINKS_LEADER, 3000),
        step(FaultKind.LATE_LINKS_ALL, 3000));
  }

  @Test
  void wallClocksJumpAndDisksAreSlowAndFail() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.PROCESS,
        plan().withHooks(new FaultHooks(true, false, false, List.of())),
        step(FaultKind.CLOCK_JUMP_ALL, 3000),
        step(FaultKind.SLOW_DISK_LEADER, 3000),
        step(FaultKind.FAILING_DISK_LEADER, 3000));
  }

  @Test
  void disksFillUpAndLosePowerAndTheClusterGoesOn() throws InterruptedException {
    breakWhileALeaseIsKept(
        FaultBackend.PROCESS,
        plan().withDiskMebibytes(256),
        step(FaultKind.POWER_CUT_ALL, 500),
        step(FaultKind.DISK_FULL_ONE, 3000));
  }
}
