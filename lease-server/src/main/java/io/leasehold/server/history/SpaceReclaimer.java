package io.leasehold.server.history;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts history beyond the configured retention and defragments this member's database when it
 * approaches its storage quota. If half of the disk is less, that takes the place of the quota.
 *
 * <p>Each member does so for itself, since each has a quota and a disk of its own. The first run
 * begins when half of the quota is used, the next when half of what the last one left free is used.
 * A start counts as a run, so that restarts cost no history. A run keeps the newest changes, as
 * many as fill a part of the quota. Only when a run under the alarm was not enough, is everything
 * except the newest revision compacted.
 *
 * <p>Members that hold the same data run short of space at the same time. They take turns, the
 * leader last, so that no more than one disk at a time is kept busy. A member that fills up fast
 * does not wait for its turn, nor does one that has raised its alarm.
 *
 * <p>One run at a time. {@link #check} is called on one thread; the steps of a run follow on the
 * threads that answer, and on the maintenance thread.
 */
final class SpaceReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  /** Fraction of the quota retained for the newest changes. */
  private static final int KEPT_PART = 8;

  /** The same when more than three quarters of the quota are used. */
  private static final int KEPT_PART_WHEN_TIGHT = 64;

  /** Minimum growth of the state between two runs, as a fraction of the quota. */
  private static final int GROWTH_PART_MIN = 64;

  /**
   * A run that leaves no history, or could not rewrite the state, is repeated after this multiple
   * of its duration.
   */
  private static final int REST_FACTOR = 9;

  static final long REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  /** As long as no key changes, each pause is twice as long as the last one, up to this. */
  private static final long IDLE_REST_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  /** Delay between the turns of consecutive members. */
  static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A member that has grown by this fraction of the quota for each turn waits no longer. */
  static final int GROWTH_PART_PER_TURN = 32;

  private final String name;
  private final Replica replica;
  private final RequestRouter router;
  private final SpaceQuota quota;
  private final HistoryGrowth growth;
  private final NanoClock clock;
  private final Executor maintenance;
  private final RevisionWindow kept;
  private final RevisionWindow keptWhenTight;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /**
   * The parameters of a run.
   *
   * @param newest the newest revision when it begins
   * @param isUnderAlarm whether it begins under the alarm NOSPACE, or with a full disk
   * @param isLastResort whether it leaves no history
   */
  private record Run(long newest, boolean isUnderAlarm, boolean isLastResort) {}

  /**
   * The pause between a run and the next under the alarm.
   *
   * @param newest the newest revision when the run began
   * @param nanos minimum duration
   * @param idleNanos duration while no revision is newer: another run would find nothing to free
   */
  private record Rest(long beginNanos, long newest, long nanos, long idleNanos) {
    boolean isOver(long nowNanos, long newestNow) {
      return nowNanos - beginNanos >= (newestNow == newest ? idleNanos : nanos);
    }

    /** Returns the pause after a run that followed this one. */
    Rest next(long nowNanos, long newestOfRun, long nanosMin) {
      long idle = newestOfRun == newest ? Math.min(2 * idleNanos, IDLE_REST_NANOS_MAX) : 0;
      return new Rest(nowNanos, newestOfRun, nanosMin, Math.max(nanosMin, idle));
    }
  }

  /** The newest revision at the first check; 0 before. Changes since then are counted. */
  private long firstRevision;

  /** Whether a run is due and waits for the turn of this member, since the time below. */
  private boolean isWaiting;

  private long waitingSinceNanos;

  /* Written by a run, and read between two. */

  private volatile long dueBytes;
  private volatile boolean wasEnough = true;
  private volatile Rest rest;

  /**
   * @param name this member's
   */
  SpaceReclaimer(
      String name,
      Replica replica,
      RequestRouter router,
      SpaceQuota quota,
      HistoryGrowth growth,
      NanoClock clock,
      Executor maintenance) {
    this.name = name;
    this.replica = replica;
    this.router = router;
    this.quota = quota;
    this.growth = growth;
    this.clock = clock;
    this.maintenance = maintenance;
    this.kept = new RevisionWindow(quota.capacityBytes() / KEPT_PART);
    this.keptWhenTight = new RevisionWindow(quota.capacityBytes() / KEPT_PART_WHEN_TIGHT);
    this.dueBytes = quota.capacityBytes() / 2;
    this.rest = new Rest(clock.nanoTime(), 0, 0, 0);
  }

  /**
   * Begins a run when one is due.
   *
   * @param newest the newest revision
   */
  void check(long newest) {
    if (firstRevision == 0) {
      firstRevision = newest;
      dueBytes = Math.max(quota.capacityBytes() / 2, nextDueBytes());
    }
    long writtenBytes = growth.bytes();
    long passed = kept.moveTo(writtenBytes, newest);
    long passedWhenTight = keptWhenTight.moveTo(writtenBytes, newest);
    if (isRunning.get()) {
      return;
    }
    boolean isDue = isDue(newest);
    if (isDue && !isWaiting) {
      waitingSinceNanos = clock.nanoTime();
    }
    isWaiting = isDue;
    if (isDue && isTurn()) {
      isWaiting = false;
      isRunning.set(true);
      try {
        run(newest, isTight() ? passedWhenTight : passed);
      } catch (RuntimeException e) {
        isRunning.set(false);
        throw e;
      }
    }
  }

  private boolean isDue(long newest) {
    return isFull() ? rest.isOver(clock.nanoTime(), newest) : quota.usedBytes() >= dueBytes;
  }

  private boolean isFull() {
    return quota.isExceeded() || quota.fillsDisk();
  }

  /** Returns whether a run that is due may begin. */
  private boolean isTurn() {
    int turn = turn();
    if (clock.nanoTime() - waitingSinceNanos >= turn * TURN_NANOS) {
      return true;
    }
    return quota.isExceeded()
        ? quota.hasOwnAlarm()
        : quota.usedBytes() - dueBytes >= quota.capacityBytes() / GROWTH_PART_PER_TURN * turn;
  }

  /** Returns how many members come before this one: in order of names, but the leader last. */
  private int turn() {
    Leadership leadership = replica.log().leadership();
    int before = 0;
    for (String voter : replica.log().voters()) {
      boolean isBefore = leadership.isLeader() || voter.compareTo(name) < 0;
      if (isBefore && !voter.equals(name) && !voter.equals(leadership.leader())) {
        before++;
      }
    }
    return before;
  }

  private boolean isTight() {
    return quota.usedBytes() > quota.capacityBytes() / 4 * 3;
  }

  /**
   * Compacts history, and continues when that has taken effect here.
   *
   * @param passed the newest revision that need not be kept; 0 when that is not known yet
   */
  private void run(long newest, long passed) {
    long compacted;
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      compacted = keys.compactedRevision();
    }
    boolean isUnderAlarm = isFull();
    Run run = new Run(newest, isUnderAlarm, isUnderAlarm && !wasEnough);
    long revision;
    if (run.isLastResort()) {
      revision = newest;
    } else if (passed == 0 && isUnderAlarm) {
      // Little was written since the start, and the earlier volume is unknown: compact its older
      // half.
      revision = compacted + (firstRevision - compacted) / 2;
    } else {
      revision = passed;
    }
    if (revision <= compacted) {
      reclaimWhenPurged(compacted, run);
      return;
    }
    router.propose(
        ClientIdentity.MEMBER,
        new Command.Compact(revision),
        Reply.of(
            outcome ->
                reclaimWhenPurged(AutoCompactor.isCompacted(outcome) ? revision : compacted, run),
            why -> {
              LOG.info("the history before revision {} is not compacted yet: {}", revision, why);
              isRunning.set(false);
            }));
  }

  private void reclaimWhenPurged(long revision, Run run) {
    replica
        .state()
        .whenPurged(
            revision,
            isPurged -> {
              if (isPurged) {
                maintenance.execute(() -> reclaim(revision, run));
              } else {
                isRunning.set(false); // this member stops
              }
            });
  }

  private void reclaim(long revision, Run run) {
    long beginNanos = clock.nanoTime();
    long before = quota.usedBytes();
    boolean isRewritten = false;
    try {
      replica.maintenance().defragment();
      isRewritten = true;
      quota.check();
      LOG.info(
          "reclaimed the space of the history before revision {}: the state shrank from {} to {} bytes; the quota is {}",
          revision,
          before,
          quota.usedBytes(),
          quota.quotaBytes());
    } catch (StateStoreException e) {
      LOG.warn("cannot reclaim the space of compacted history yet: {}", e.getMessage());
    } finally {
      planNext(beginNanos, run, isRewritten);
      isRunning.set(false);
    }
  }

  private long nextDueBytes() {
    long used = quota.usedBytes();
    long growthMin = quota.capacityBytes() / GROWTH_PART_MIN;
    return used + Math.max(growthMin, (quota.capacityBytes() - used) / 2);
  }

  /**
   * @param isRewritten false if the state could not be rewritten: then it is unknown whether the
   *     compaction sufficed, and there is no reason to discard more
   */
  private void planNext(long beginNanos, Run run, boolean isRewritten) {
    dueBytes = nextDueBytes();
    wasEnough = (quota.hasRoom() && !quota.fillsDisk()) || !run.isUnderAlarm() || !isRewritten;
    long nowNanos = clock.nanoTime();
    long restNanos =
        run.isLastResort() || !isRewritten
            ? Math.max(REST_NANOS_MIN, REST_FACTOR * (nowNanos - beginNanos))
            : 0;
    rest = rest.next(nowNanos, run.newest(), restNanos);
  }
}
