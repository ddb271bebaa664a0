package io.leasehold.core.lessor;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RemainingTimes;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.log.ProposalResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Checkpoints the remaining TTL of leases through the log, and clears a lease's checkpoint when it
 * is renewed.
 *
 * <p>A lease that is not renewed for an interval gets a checkpoint, so that a new leader does not
 * give it its whole TTL again (rule S2). From then on the checkpoint counts down with lease time,
 * which one periodic command advances for all leases.
 *
 * <p>A renewal of a lease with a checkpoint is acknowledged once the clearing is committed (rule
 * S5).
 *
 * <p>Confined to the owner thread.
 */
final class LeaseCheckpoints {
  /** How soon a lease is checked again when too many checkpoints are in flight. */
  static final long RETRY_NANOS = 10_000_000;

  /**
   * The spacing between retries when many leases wait: slightly less than the log takes per
   * checkpoint. Millions of leases due at once would monopolize the owner thread and never get
   * through.
   */
  private static final long RETRY_SPACING_NANOS = 4_000;

  /** Delay before a checkpoint is verified, and retried if it was not applied. */
  private static final long CONFIRM_NANOS = 1_000_000_000;

  /** Stands for the lease time on record: clearing a checkpoint does not change it. */
  private static final long TIME_ON_RECORD = 0;

  private final LessorContext context;

  /** The leases of the next checkpoint command, and how much each has left. */
  private final long[] leaseIds;

  private final long[] remainingMillis;
  private int size;
  private long latenessNanos;

  private int checkpointsInFlight;

  /** When the last of the leases that wait for room for their checkpoint is checked again. */
  private long lastRetryAt;

  /** Lease time at this lessor's promotion, and the instant at which it resumes. */
  private long timeAtPromotionMillis;

  private long timeGoesOnAtNanos;

  /** When lease time is to be recorded again, if there are leases for which it matters. */
  private long timeDueAt;

  private boolean isTimeInFlight;
  private final Clearings clearings;

  LeaseCheckpoints(LessorContext context) {
    this.context = context;
    int batchMax = context.config.checkpointBatchMax();
    this.leaseIds = new long[batchMax];
    this.remainingMillis = new long[batchMax];
    this.clearings = new Clearings(batchMax);
    long now = context.clock.nanoTime();
    this.lastRetryAt = now;
    this.timeDueAt = now + context.config.checkpointIntervalNanos();
  }

  // Lease time

  /**
   * Resumes lease time from the recorded value. Apply thread, before the first tick.
   *
   * @param goesOnAtNanos the end of the grace period that each lease was given
   */
  void promoted(long goesOnAtNanos) {
    timeAtPromotionMillis = context.leases.timeMillis();
    timeGoesOnAtNanos = goesOnAtNanos;
  }

  /**
   * Returns the current lease time, never overestimated, so a remaining time derived from it is
   * never less than the real one.
   */
  private long leaseTimeMillis(long nowNanos) {
    return timeAtPromotionMillis + Math.max(0, nowNanos - timeGoesOnAtNanos) / 1_000_000;
  }

  /**
   * Returns the latest instant at which the current {@link #leaseTimeMillis} was exact to the
   * nanosecond, or now if lease time is paused. Remaining times are counted from this instant.
   */
  private long leaseTimeInstant(long nowNanos) {
    return nowNanos - Math.max(0, nowNanos - timeGoesOnAtNanos) % 1_000_000;
  }

  /** Returns when lease time is to be recorded again, if any lease has a checkpoint. */
  long timeDueAt() {
    return timeDueAt;
  }

  /** Records lease time by itself, when no checkpoint has recorded it for an interval. */
  void recordTime(long nowNanos) {
    if (context.leases.ageing() == 0 || nowNanos - timeDueAt < 0) {
      return;
    }
    timeDueAt = confirmAt(nowNanos); // unless it is applied
    boolean hasAdvanced = leaseTimeMillis(nowNanos) > context.leases.timeMillis();
    if (hasAdvanced && !isTimeInFlight) {
      isTimeInFlight = true;
      propose(LeaseIds.of(), RemainingTimes.of(), nowNanos, isRecorded -> isTimeInFlight = false);
    }
  }

  // Checkpoints

  /**
   * Returns when the replicated remaining time will be too large by one checkpoint interval: what a
   * leader change at that moment would add to the life of the lease (rule S2). The deadline itself
   * for a lease that needs no checkpoint, or has one.
   */
  long dueAt(Lease lease, long deadlineNanos) {
    // A checkpoint that is being cleared counts as cleared, or the result would be too late by
    // then.
    if (lease.endMillis() != 0 && !clearings.contains(lease.id())) {
      return deadlineNanos;
    }
    long ttl = lease.ttlNanos();
    return deadlineNanos - ttl + Math.min(context.config.checkpointIntervalNanos(), ttl);
  }

  /** Returns whether to take a checkpoint now: never while one of the lease is being cleared. */
  boolean isDue(Lease lease, long deadlineNanos, long nowNanos) {
    return dueAt(lease, deadlineNanos) - nowNanos <= 0 && !clearings.contains(lease.id());
  }

  /** Makes room in the next command, and returns whether the log accepts another checkpoint now. */
  boolean hasRoom(long nowNanos) {
    if (size == leaseIds.length) {
      propose(nowNanos);
    }
    return checkpointsInFlight < context.config.checkpointsInFlightMax();
  }

  /** Returns when to retry a lease whose checkpoint did not fit. */
  long nextRetryAt(long nowNanos) {
    long soonest = nowNanos + RETRY_NANOS;
    long afterTheLast = lastRetryAt + RETRY_SPACING_NANOS;
    lastRetryAt = afterTheLast - soonest > 0 ? afterTheLast : soonest;
    return lastRetryAt;
  }

  /** Returns when to verify a checkpoint taken now. */
  long confirmAt(long nowNanos) {
    return nowNanos + Math.min(context.config.checkpointIntervalNanos(), CONFIRM_NANOS);
  }

  /** Adds a lease to the next command. The caller has found room and marked the lease. */
  void add(Lease lease, long deadlineNanos, long nowNanos) {
    long remainingNanos = deadlineNanos - leaseTimeInstant(nowNanos);
    leaseIds[size] = lease.id();
    // Rounded up and at least 1, since 0 would clear the checkpoint.
    remainingMillis[size] = Math.max(1, (remainingNanos + 999_999) / 1_000_000);
    size++;
    latenessNanos = Math.max(latenessNanos, nowNanos - dueAt(lease, deadlineNanos));
  }

  /** Proposes the checkpoints that were added. */
  void propose(long nowNanos) {
    if (size == 0) {
      return;
    }
    int count = size;
    long lateness = latenessNanos;
    size = 0;
    latenessNanos = 0;
    checkpointsInFlight++;
    propose(
        LeaseIds.of(Arrays.copyOf(leaseIds, count)),
        RemainingTimes.of(Arrays.copyOf(remainingMillis, count)),
        nowNanos,
        isRecorded -> {
          checkpointsInFlight--;
          if (isRecorded) {
            context.observer.checkpointed(count, lateness);
          }
          // Otherwise the leases keep their mark, which only costs the next renewal a clearing, and
          // they are still due when they are checked again.
        });
  }

  /**
   * @param nowNanos when the remaining times were computed
   */
  private void propose(
      LeaseIds ids, RemainingTimes remaining, long nowNanos, Consumer<Boolean> whenAnswered) {
    context.log.propose(
        new Command.Checkpoint(ids, remaining, leaseTimeMillis(nowNanos), context.term),
        context.term,
        result -> context.postAnswer(() -> answered(nowNanos, result, whenAnswered)));
  }

  private void answered(long proposedNanos, ProposalResult result, Consumer<Boolean> whenAnswered) {
    boolean isRecorded = isRecorded(result);
    if (isRecorded) {
      long next = proposedNanos + context.config.checkpointIntervalNanos();
      timeDueAt = next - timeDueAt > 0 ? next : timeDueAt;
    }
    whenAnswered.accept(isRecorded);
  }

  private static boolean isRecorded(ProposalResult result) {
    return result instanceof ProposalResult.Applied applied
        && applied.outcome() instanceof Outcome.Checkpointed;
  }

  // Renewals through the log

  /**
   * Renews a lease that carries a checkpoint, by clearing it; or waits for the outcome where the
   * lease is being ended.
   */
  void renewThroughLog(long leaseId, long receivedNanos, LongConsumer callback) {
    if (context.isDemoted()) {
      callback.accept(Lessor.NOT_LEADING);
      return;
    }
    Lease lease = context.lease(leaseId);
    if (lease == null) {
      callback.accept(Lessor.NOT_FOUND);
      return;
    }
    while (true) {
      long word = lease.word();
      if (Lease.isGone(word)) {
        callback.accept(Lessor.NOT_FOUND);
        return;
      }
      if (!Lease.isScheduled(word)) { // granted this instant
        context.postpone(() -> renewThroughLog(leaseId, receivedNanos, callback));
        return;
      }
      // "Not found" before the lease has ended would break rule S3.
      if (Lease.isEnding(word) || lease.areRenewalsStopped()) {
        context.awaitEnd(leaseId, () -> renewThroughLog(leaseId, receivedNanos, callback));
        return;
      }
      // Extended now, so that the lease does not expire while the clearing is in flight;
      // acknowledged only when that is committed.
      long extended = Lease.extended(word, receivedNanos + lease.ttlNanos());
      if (extended == word || lease.compareAndSetWord(word, extended)) {
        clearings.add(leaseId, callback);
        return;
      }
    }
  }

  /**
   * Proposes the commands that clear checkpoints for waiting renewals, unless too many are in
   * flight.
   */
  void proposeClearings() {
    if (clearings.inFlight.size() >= context.config.checkpointsInFlightMax()) {
      return;
    }
    for (Clearing clearing : clearings.takeGathered()) {
      long[] ids = clearing.leaseIds();
      context.log.propose(
          new Command.Checkpoint(
              LeaseIds.of(ids), RemainingTimes.zeros(ids.length), TIME_ON_RECORD, context.term),
          context.term,
          result -> context.postAnswer(() -> clearingAnswered(clearing, result)));
    }
  }

  /** Returns how many renewals wait for a clearing. */
  int waitingRenewals() {
    return clearings.waitingRenewals;
  }

  /** Fails every renewal that waits for a checkpoint to be cleared, at demotion. */
  void failRenewals() {
    clearings.takeGathered();
    List.copyOf(clearings.inFlight).forEach(this::fail);
  }

  private void clearingAnswered(Clearing clearing, ProposalResult result) {
    if (!clearings.inFlight.contains(clearing)) {
      return; // failed at demotion
    }
    if (isRecorded(result)) {
      clearings.remove(clearing);
      clearing.renewals.forEach(this::acknowledge);
    } else {
      fail(clearing);
    }
  }

  private void acknowledge(long leaseId, List<LongConsumer> callbacks) {
    if (context.isDemoted()) {
      answer(callbacks, Lessor.NOT_LEADING);
      return;
    }
    Lease lease = context.lease(leaseId);
    if (lease == null) {
      answer(callbacks, Lessor.NOT_FOUND);
      return;
    }
    while (true) {
      long word = lease.word();
      if (!Lease.isScheduled(word)) {
        answer(callbacks, Lease.isGone(word) ? Lessor.NOT_FOUND : Lessor.NOT_LEADING);
        return;
      }
      if (Lease.isEnding(word)) {
        // A revoke overtook the renewal; its outcome decides.
        context.awaitEnd(leaseId, () -> acknowledge(leaseId, callbacks));
        return;
      }
      long cleared = clearings.contains(leaseId) ? word : Lease.cleared(word);
      if (cleared == word || lease.compareAndSetWord(word, cleared)) {
        answer(callbacks, lease.ttlMillis());
        return;
      }
    }
  }

  private static void answer(List<LongConsumer> callbacks, long answer) {
    callbacks.forEach(callback -> callback.accept(answer));
  }

  private void fail(Clearing clearing) {
    clearings.remove(clearing);
    clearing.renewals.values().forEach(callbacks -> answer(callbacks, Lessor.NOT_LEADING));
  }

  /** Holds the renewals that one command answers, by lease. */
  private static final class Clearing {
    final Map<Long, List<LongConsumer>> renewals = new HashMap<>();

    long[] leaseIds() {
      return renewals.keySet().stream().mapToLong(Long::longValue).toArray();
    }
  }

  /**
   * Gathers renewals into commands that clear checkpoints.
   *
   * <p>A renewal joins a command that has not been proposed yet, never one in flight: the commit
   * that acknowledges it must come after it was received, so that it proves leadership as well
   * (rule S6).
   */
  private static final class Clearings {
    private final int batchMax;
    private final List<Clearing> gathered = new ArrayList<>();
    final Set<Clearing> inFlight = new LinkedHashSet<>();

    /** How many commands, gathered or in flight, clear a lease. */
    private final Map<Long, Integer> commandsByLease = new HashMap<>();

    int waitingRenewals;

    Clearings(int batchMax) {
      this.batchMax = batchMax;
    }

    void add(long leaseId, LongConsumer callback) {
      Clearing last = gathered.isEmpty() ? null : gathered.get(gathered.size() - 1);
      if (last == null
          || (last.renewals.size() >= batchMax && !last.renewals.containsKey(leaseId))) {
        last = new Clearing();
        gathered.add(last);
      }
      List<LongConsumer> callbacks = last.renewals.get(leaseId);
      if (callbacks == null) {
        callbacks = new ArrayList<>(1);
        last.renewals.put(leaseId, callbacks);
        commandsByLease.merge(leaseId, 1, Integer::sum);
      }
      callbacks.add(callback);
      waitingRenewals++;
    }

    /** Returns the commands to propose now, which are in flight from then on. */
    List<Clearing> takeGathered() {
      List<Clearing> taken = List.copyOf(gathered);
      gathered.clear();
      inFlight.addAll(taken);
      return taken;
    }

    /** Removes a command that was answered. */
    void remove(Clearing clearing) {
      inFlight.remove(clearing);
      clearing.renewals.forEach(
          (leaseId, callbacks) -> {
            commandsByLease.computeIfPresent(leaseId, (id, n) -> n == 1 ? null : n - 1);
            waitingRenewals -= callbacks.size();
          });
    }

    boolean contains(long leaseId) {
      return !commandsByLease.isEmpty() && commandsByLease.containsKey(leaseId);
    }
  }
}
