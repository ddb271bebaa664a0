package io.leasehold.server.history;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Replica;
import io.leasehold.server.config.HistoryRetention;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts key history automatically: by retention on the leader, and beyond retention on any
 * member that nears its quota.
 *
 * <p>Every member records how old revisions are, so a new leader continues from its own records.
 * Checks twice a second, on the executor; answers come on other threads.
 */
public final class AutoCompactor {
  private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);
  private static final long CHECK_MILLIS = 500;

  private final HistoryRetention retention;
  private final Replica replica;
  private final RequestRouter router;
  private final NanoClock clock;
  private final SpaceReclaimer reclaimer;
  private final RevisionWindow window;
  private final long intervalNanos;
  private final AtomicBoolean isCompacting = new AtomicBoolean();
  private volatile long compactedNanos;
  private volatile long compactedRevision;

  /**
   * @param name this member's name
   * @param growth notified of all key changes
   * @param maintenance runs tasks that take minutes, one at a time
   */
  public AutoCompactor(
      String name,
      HistoryRetention retention,
      Replica replica,
      RequestRouter router,
      SpaceQuota quota,
      HistoryGrowth growth,
      NanoClock clock,
      Executor maintenance) {
    this.retention = retention;
    this.replica = replica;
    this.router = router;
    this.clock = clock;
    this.reclaimer = new SpaceReclaimer(name, replica, router, quota, growth, clock, maintenance);
    this.window = new RevisionWindow(TimeUnit.MILLISECONDS.toNanos(retention.millis()));
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(retention.intervalMillis());
    this.compactedNanos = clock.nanoTime();
  }

  /** Begins, unless history is compacted by request only. Call once. */
  public void start(ScheduledExecutorService executor) {
    if (!retention.isOff()) {
      var unused =
          executor.scheduleWithFixedDelay(
              this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Compacts what is due. Executor. */
  void check() {
    try {
      long revision = replica.state().revision();
      compactWhenDue(revision);
      reclaimer.check(revision);
    } catch (RuntimeException e) {
      LOG.warn("history cannot be compacted now: {}", e.toString());
    }
  }

  private void compactWhenDue(long newest) {
    long nowNanos = clock.nanoTime();
    long passed = window.moveTo(nowNanos, newest);
    if (nowNanos - compactedNanos < intervalNanos || !replica.log().leadership().isLeader()) {
      return;
    }
    long byTime = retention.millis() == 0 ? newest : passed;
    long revision = Math.min(byTime, newest - retention.revisions());
    if (revision > compactedRevision && isCompacting.compareAndSet(false, true)) {
      compact(revision, nowNanos);
    }
  }

  private void compact(long revision, long nowNanos) {
    router.propose(
        ClientIdentity.MEMBER,
        new Command.Compact(revision),
        Reply.of(
            outcome -> {
              if (isCompacted(outcome)) {
                LOG.info("compacted the history before revision {}", revision);
                compactedRevision = revision;
              }
              compactedNanos = nowNanos;
              isCompacting.set(false);
            },
            why -> {
              LOG.info("the history before revision {} is not compacted yet: {}", revision, why);
              isCompacting.set(false);
            }));
  }

  /** Returns whether the compaction took effect, or one at a later revision had before. */
  static boolean isCompacted(Outcome outcome) {
    return outcome instanceof Outcome.Compacted
        || (outcome instanceof Outcome.KeysRefused refused
            && refused.why() == KeyRefusal.COMPACTED);
  }
}
