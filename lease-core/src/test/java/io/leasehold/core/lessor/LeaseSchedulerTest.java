package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests scheduling more leases than the log accepts at once. */
class LeaseSchedulerTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration STEP = Duration.ofMillis(10);
  private static final int LEASES = 100_000;

  private record Proposal(Command command, CommandLog.Callback callback) {}

  private final LessorConfig config =
      LessorConfig.of(ELECTION_TIMEOUT.toNanos(), INTERVAL.toNanos());
  private final FakeClock clock = new FakeClock(Long.MAX_VALUE - Duration.ofSeconds(3).toNanos());
  private final LeaseTable leases = new LeaseTable();
  private final ArrayDeque<Proposal> proposals = new ArrayDeque<>();
  private final LessorContext context =
      new LessorContext(
          1,
          config,
          leases,
          clock,
          (command, term, callback) -> proposals.add(new Proposal(command, callback)),
          LessorObserver.NONE,
          () -> {});
  private final LeaseCheckpoints checkpoints = new LeaseCheckpoints(context);
  private final LeaseScheduler scheduler =
      new LeaseScheduler(context, new LeaseExpiry(context), checkpoints);

  private void allAreDueForACheckpoint() {
    for (long id = 1; id <= LEASES; id++) {
      leases.put(new Lease(id, TTL.toMillis(), 0));
    }
    long graceEnd = clock.nanoTime() + ELECTION_TIMEOUT.toNanos();
    checkpoints.promoted(graceEnd);
    context.inherited.countFrom(graceEnd);
    while (context.inherited.hasUnvisited()) {
      context.inherited.scheduleNext(lease -> scheduler.schedule(lease, clock.nanoTime()));
    }
    clock.advance(INTERVAL.plus(ELECTION_TIMEOUT).plus(STEP));
  }

  private void tick() {
    context.runMessages();
    scheduler.runDue(clock.nanoTime(), id -> {});
  }

  /** Tells whether leases are due now. */
  private boolean isBehind() {
    long now = clock.nanoTime();
    return scheduler.nextRunAt(now, now + STEP.toNanos()) == now;
  }

  @Test
  void tickProcessesABoundedNumberOfLeases() {
    allAreDueForACheckpoint();
    for (int judged = 0; judged < LEASES; judged += LeaseScheduler.JUDGED_PER_TICK_MAX) {
      assertThat(isBehind()).as("after %d leases", judged).isTrue();
      tick();
    }
    assertThat(isBehind()).isFalse();
  }

  @Test
  void leasesWaitingForACheckpointSlotAreNotPolledEveryTick() {
    allAreDueForACheckpoint();
    int ticksBehind = 0;
    for (int i = 0; i < 100; i++) {
      tick();
      ticksBehind += isBehind() ? 1 : 0;
      clock.advance(STEP);
    }
    assertThat(proposals).hasSize(config.checkpointsInFlightMax());
    assertThat(ticksBehind).isLessThan(50);
  }

  @Test
  void leasesThatWaitedForACheckpointSlotAreCheckpointed() {
    allAreDueForACheckpoint();
    Set<Long> checkpointed = new TreeSet<>();
    for (int i = 0; i < 100; i++) {
      tick();
      while (!proposals.isEmpty()) {
        commit(proposals.remove(), checkpointed);
      }
      clock.advance(STEP);
    }
    assertThat(checkpointed).hasSize(LEASES);
  }

  private void commit(Proposal proposal, Set<Long> checkpointed) {
    Command.Checkpoint checkpoint = (Command.Checkpoint) proposal.command();
    int count = checkpoint.leaseIds().size();
    for (int i = 0; i < count; i++) {
      long id = checkpoint.leaseIds().get(i);
      Lease lease = leases.get(id);
      assertThat(lease).isNotNull();
      leases.recordEnd(lease, checkpoint.timeMillis() + checkpoint.remainingMillis().get(i));
      checkpointed.add(id);
    }
    proposal.callback().complete(new ProposalResult.Applied(1, new Outcome.Checkpointed(count)));
  }
}
