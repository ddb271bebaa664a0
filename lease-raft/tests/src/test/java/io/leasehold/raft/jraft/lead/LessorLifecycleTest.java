package io.leasehold.raft.jraft.lead;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.CountingObserver;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LessorLifecycleTest {
  private static final int ELECTION_MILLIS = 1000;
  private static final ProposalResult APPLIED =
      new ProposalResult.Applied(1, new Outcome.ClusterVersionSet(1));

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final LeaseTable leases = new LeaseTable();
  private final LeadershipTracker leadership =
      new LeadershipTracker(
          "own",
          new LeaderLease(() -> 0, () -> 0, true, new VoteWindow(1000)),
          new LeaderStickiness(() -> 0, 0),
          () -> 0,
          () -> true,
          List::of,
          Replicators.beforeStart(),
          Runnable::run,
          timer,
          ELECTION_MILLIS);
  private final Deque<CommandLog.Callback> proposed = new ConcurrentLinkedDeque<>();
  private final CountingObserver observer = new CountingObserver();
  private @Nullable Command firstCommand;
  private final LeaseChangeForwarder changes = new LeaseChangeForwarder();
  private final LessorLifecycle lessors =
      new LessorLifecycle(
          LessorConfig.of(TimeUnit.MILLISECONDS.toNanos(ELECTION_MILLIS), 1),
          new LessorLifecycle.State(leases, changes, () -> firstCommand),
          (command, term, callback) -> proposed.add(callback),
          leadership,
          () -> 0,
          timer,
          observer,
          message -> {});

  @BeforeEach
  void forgetWhatIsCancelled() {
    timer.setRemoveOnCancelPolicy(true);
  }

  @AfterEach
  void stop() {
    lessors.end("a test says so");
    timer.shutdownNow();
  }

  @Test
  void newTermHasItsLessorAtOnce() {
    assertThat(lessors.begin(5)).isFalse();
    assertThat(lessors.isPromoted()).isTrue();
    assertThat(leadership.leadership().isLeader()).isTrue();
    assertThat(promoted().term()).isEqualTo(5);
    assertThat(observer.promotions()).isEqualTo(1);
  }

  /** Members wait for it that have commands of an earlier term under way. */
  @Test
  void firstEntryOfATermIsProposedUntilTheLogTakesIt() {
    lessors.begin(5);
    proposed.remove().complete(new ProposalResult.Rejected(Rejection.OVERLOADED));
    await("a second proposal").atMost(Duration.ofSeconds(10)).until(() -> !proposed.isEmpty());
    proposed.remove().complete(APPLIED);
    assertThat(proposed).isEmpty();
  }

  @Test
  void restoredStateIsServedOnceItsRevisionHasRisen() {
    firstCommand = new Command.CompleteRestore(1_000);
    assertThat(lessors.begin(5)).isFalse();
    assertThat(lessors.isPromoted()).isFalse();
    assertThat(leadership.leadership().isLeader()).isFalse();
    firstCommand = null;
    proposed.remove().complete(APPLIED);
    assertThat(promoted().term()).isEqualTo(5);
  }

  @Test
  void appliedCommandsReachTheLessor() {
    lessors.begin(5);
    Lease lease = new Lease(7, 1000, 0);
    leases.put(lease);
    changes.granted(lease);
    assertThat(promoted().remainingMillis(7, 0)).isBetween(1000L, 2000L);
    lessors.end("a test says so");
    assertThat(leadership.lessor()).isNull();
    changes.revoked(List.of(lease));
  }

  @Test
  void termResumedAfterAFailedTransferWaitsForInFlightEntries() {
    lessors.begin(5);
    lessors.end("a test says so");
    proposed.clear();
    assertThat(lessors.begin(5)).isTrue();
    assertThat(lessors.isPromoted()).isFalse();
    assertThat(observer.promotions()).isEqualTo(1);
    proposed.remove().complete(APPLIED);
    assertThat(promoted().term()).isEqualTo(5);
    assertThat(observer.promotions()).isEqualTo(2);
  }

  @Test
  void leadershipThatIsLostMeanwhileHasNoLessor() {
    lessors.begin(5);
    lessors.end("a test says so");
    proposed.clear();
    lessors.begin(5);
    lessors.end("a test says so");
    proposed.remove().complete(APPLIED);
    assertThat(lessors.isPromoted()).isFalse();
  }

  @Test
  void stoppedMemberStartsNoLessor() {
    lessors.begin(5);
    lessors.end("a test says so");
    proposed.clear();
    lessors.begin(5);
    lessors.stop();
    proposed.remove().complete(new ProposalResult.Rejected(Rejection.STOPPING));
    assertThat(timer.getQueue()).isEmpty();
    assertThat(lessors.isPromoted()).isFalse();
  }

  @Test
  void onlyTheLeaderProposesNoOps() {
    lessors.proposeNoOp();
    assertThat(proposed).isEmpty();
    lessors.begin(5);
    proposed.clear();
    lessors.proposeNoOp();
    assertThat(proposed).hasSize(1);
  }

  private Lessor promoted() {
    Lessor lessor = leadership.lessor();
    assertThat(lessor).isNotNull();
    return lessor;
  }
}
