package io.leasehold.server.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.state.LockNote;
import io.leasehold.core.state.LockNotes;
import io.leasehold.raft.Replica;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells this member's clients that they are asked to hand over, and on the leader ends the renewals
 * of those that miss a deadline. A wrong wall clock moves a deadline, and no more: the lease still
 * expires by the lessor's clock.
 */
public final class HandOverNotifier {
  /**
   * How soon a passed deadline is looked at again, since the proposal may fail or the leader
   * change.
   */
  private static final long RETRY_MILLIS = 250;

  /** The longest sleep, in which the wall clock may be set. */
  private static final long SLEEP_MILLIS_MAX = 10_000;

  private final Replica replica;
  private final LockNotes notes;
  private final LockClaims claims;
  private final RequestRouter router;
  private final WallClock clock;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private @Nullable Future<?> next;

  public HandOverNotifier(
      Replica replica,
      LockClaims claims,
      RequestRouter router,
      WallClock clock,
      ScheduledExecutorService timer) {
    this.replica = replica;
    this.notes = replica.state().locks().notes();
    this.claims = claims;
    this.router = router;
    this.clock = clock;
    this.timer = timer;
  }

  /** Takes up the deadlines of the stored state. */
  public void start() {
    checkAfter(0);
  }

  /** Passes on new requests, after an entry was applied or a snapshot installed. Apply thread. */
  public void stateChanged() {
    notes.takeAsked(this::pass);
  }

  private void pass(LockNote note) {
    HandOverRecord request = Objects.requireNonNull(note.request());
    claims.ask(note.key(), request);
    if (request.withinMillis() != 0) {
      checkAfter(0);
    }
  }

  private synchronized void checkAfter(long millis) {
    if (next != null) {
      next.cancel(false);
    }
    try {
      next = timer.schedule(this::checkDeadlines, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      next = null; // the member is stopping
    }
  }

  private synchronized void checkDeadlines() {
    long now = clock.millis();
    long sleepMillis = Long.MAX_VALUE;
    for (Iterator<LockNote> earliestFirst = notes.deadlines(); earliestFirst.hasNext(); ) {
      LockNote note = earliestFirst.next();
      HandOverRecord request = Objects.requireNonNull(note.request());
      Lease lease = replica.state().leases().get(note.leaseId());
      if (lease != null && lease.areRenewalsStopped()) {
        earliestFirst.remove();
        continue;
      }
      long leftMillis = request.deadlineMillis() - now;
      sleepMillis = Math.min(sleepMillis, leftMillis > 0 ? leftMillis : RETRY_MILLIS);
      if (leftMillis > 0) {
        break;
      } else if (replica.log().leadership().isLeader()) {
        router.propose(
            ClientIdentity.MEMBER,
            new Command.StopRenewals(note.leaseId(), note.key(), request.token()),
            Reply.of(outcome -> {}, failure -> {}));
      }
    }
    if (sleepMillis != Long.MAX_VALUE) {
      checkAfter(Math.min(sleepMillis, SLEEP_MILLIS_MAX));
    }
  }
}
