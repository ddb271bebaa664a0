package io.leasehold.client.internal.keepalive;

import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.keepalive.SlowRenewals.Attempt;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Schedules lease renewals and tracks the state of each lease.
 *
 * <p>One stream carries the renewals of all leases, at most one in flight for each. A renewal is
 * sent a third of the TTL after the one before it, less a random jitter, and counts from when it
 * was <em>sent</em>. When {@link StreamLifecycle} replaces a stream, all renewals in flight are
 * sent again, the shortest deadline first. A silent stream stays open in {@link SlowRenewals}. The
 * stream decides how many leases share a message.
 *
 * <p>Confined to the owner thread. Reads the clock once for each call. Nothing here blocks or
 * throws.
 */
public final class KeepAliveEngine {
  /** Carries renewals. Implementations include the stream's number in each report. */
  public interface Stream {
    /** Opens stream {@code number}, to the next member if the last one failed. */
    void open(long number, boolean isElsewhere);

    /** Returns whether a renewal would leave at once. */
    boolean isReady();

    /**
     * Sends a renewal, or buffers it until {@link #flush}.
     *
     * @param ttlNanos the lease's TTL from the last response; {@link #TTL_UNKNOWN} if no response
     *     gave it
     */
    void renew(long leaseId, long ttlNanos);

    /** Sends what was gathered. */
    void flush();

    /** Sends no more on the stream, which is silent. It still reports responses. */
    void retire();

    /** Sends on a retired stream again, which has answered all its renewals. */
    void resume(long number);

    /** Closes a stream; it reports no further events. */
    void close(long number);
  }

  /** Calls {@link #wake} at an instant, replacing any earlier schedule. */
  public interface Alarm {
    void setAt(long nanos);
  }

  /** Receives the events of all leases, on the owner thread. */
  public interface Audience {
    void tell(KeepAliveState kept, LeaseEvent event);
  }

  /** Marks a lease whose TTL is not known yet. */
  public static final long TTL_UNKNOWN = 0;

  /** Delay before retrying a renewal that the cluster could not decide in time. */
  private static final long AGAIN_NANOS = Duration.ofMillis(50).toNanos();

  /** Renewals are sent up to this fraction of their interval early, to spread the load. */
  private static final double JITTER_SHARE = 0.2;

  /** Waking this much late means that the process was paused, and its sockets with it. */
  private static final long STALL_NANOS = Duration.ofMillis(100).toNanos();

  private final MonotonicClock clock;
  private final JitterSource random;
  private final DeadlineRule rule;
  private final Stream stream;
  private final Alarm alarm;
  private final Audience audience;
  private final RenewalCounters counters;

  private final Map<Long, KeepAliveState> leases = new HashMap<>();
  private final RenewalWheel wheel;
  private final SlowRenewals slow;
  private final StreamLifecycle lifecycle;
  private final ArrayDeque<KeepAliveState> ready = new ArrayDeque<>();

  /**
   * Leases dropped with a renewal still in flight. The next subscriber to such a lease waits for
   * that response, because it predates the subscriber's own renewals.
   */
  private final Set<Long> answersAwaited = new HashSet<>();

  private boolean isClosed;
  private int inFlight;
  private boolean isAlarmSet;
  private long alarmNanos;

  public KeepAliveEngine(
      MonotonicClock clock,
      JitterSource random,
      DeadlineRule rule,
      Stream stream,
      Alarm alarm,
      Audience audience,
      RenewalCounters counters) {
    this.clock = clock;
    this.random = random;
    this.rule = rule;
    this.stream = stream;
    this.alarm = alarm;
    this.audience = audience;
    this.counters = counters;
    this.lifecycle = new StreamLifecycle(stream, random, counters);
    this.slow = new SlowRenewals(stream::close);
    this.wheel = new RenewalWheel(clock.nanoTime());
  }

  /** Starts renewing a lease. */
  public void keep(KeepAliveState kept) {
    long now = clock.nanoTime();
    if (isClosed) {
      lose(kept, LossReason.CLOSED);
      return;
    }
    KeepAliveState before = leases.put(kept.id, kept);
    if (before != null) {
      letGo(before);
    }
    counters.kept(leases.size());
    kept.isKept = true;
    lifecycle.noteTtl(kept.ttlNanos);
    kept.nextSendNanos = kept.isConfirmed() ? kept.sentNanos + interval(kept) : now;
    lifecycle.ensureOpen(now);
    if (answersAwaited.remove(kept.id)) {
      kept.isInFlight = true;
      kept.isAnothersInFlight = true;
      inFlight++;
    }
    attend(kept, now);
    pump(now);
    setAlarm(now);
  }

  /** Stops renewing a lease. */
  public void drop(KeepAliveState kept) {
    if (kept.isKept) {
      lose(kept, LossReason.CLOSED);
      closeIdleStream();
    }
  }

  /** Plans the renewals of a lease again, after its end has changed. */
  public void replan(KeepAliveState kept) {
    if (kept.isKept) {
      long now = clock.nanoTime();
      kept.planRenewal(interval(kept), now);
      attend(kept, now);
      pump(now);
      setAlarm(now);
    }
  }

  /** Notes that this client has ended a lease. */
  public void revoked(long leaseId) {
    KeepAliveState kept = leases.get(leaseId);
    if (kept != null) {
      lose(kept, LossReason.REVOKED);
      closeIdleStream();
    }
  }

  /**
   * Handles a successful renewal.
   *
   * @param ttlNanos the lease's minimum lifetime from when the renewal was sent
   * @param isExact whether that is the lease's own TTL, rather than a bound shared with other
   *     leases
   */
  public void renewed(long number, long leaseId, long ttlNanos, boolean isExact) {
    long now = clock.nanoTime();
    Attempt attempt = answered(number, leaseId, now);
    if (attempt == null) {
      return;
    }
    KeepAliveState kept = attempt.kept();
    long ttl = Math.min(ttlNanos, DeadlineRule.TTL_MAX_NANOS);
    if (!kept.renewed(attempt.sentNanos(), ttl, rule, now)) {
      lose(kept, kept.reasonOfSilence());
      closeIdleStream();
      return;
    }
    kept.isTtlKnown = isExact;
    kept.isOfFormerIncarnation = false;
    counters.answered(now - attempt.sentNanos());
    boolean isResumed = !lifecycle.isCurrent(number) && resume(number, now);
    slow.closeObsolete();
    lifecycle.noteTtl(ttl);
    kept.planRenewal(interval(kept), now);
    if (kept.isAtRisk() && now - kept.riskNanos() < 0) {
      kept.isAtRisk(false);
      audience.tell(kept, new LeaseEvent.Recovered(kept.id));
    }
    audience.tell(kept, new LeaseEvent.Renewed(kept.id, Duration.ofNanos(ttl)));
    attend(kept, now);
    if (isResumed) {
      pump(now);
    }
    setAlarm(now);
  }

  /**
   * Returns to a slow stream if its successor has sent nothing: a handshake is as slow as a
   * renewal.
   */
  private boolean resume(long number, long now) {
    if (inFlight > 0 || lifecycle.isReady() || !slow.takeBack(number)) {
      return false;
    }
    answersAwaited.clear();
    lifecycle.resume(number, now);
    return true;
  }

  /** Handles a response that the lease does not exist. */
  public void notFound(long number, long leaseId) {
    long now = clock.nanoTime();
    Attempt attempt = answered(number, leaseId, now);
    if (attempt != null) {
      KeepAliveState kept = attempt.kept();
      // The cluster never expires a lease early, so it was revoked.
      boolean isEarly = kept.isConfirmed() && !kept.isLost(now);
      LossReason reason = isEarly ? LossReason.REVOKED : LossReason.EXPIRED;
      lose(kept, kept.isOfFormerIncarnation ? LossReason.HISTORY_CHANGED : reason);
      closeIdleStream();
    }
  }

  /** Handles an undecided renewal, which is retried soon. */
  public void undecided(long number, long leaseId) {
    long now = clock.nanoTime();
    Attempt attempt = answered(number, leaseId, now);
    if (attempt != null) {
      KeepAliveState kept = attempt.kept();
      kept.nextSendNanos = now + AGAIN_NANOS;
      attend(kept, now);
      setAlarm(now);
    }
  }

  /** Records a response; returns the renewal that it belongs to, unless that is obsolete. */
  private @Nullable Attempt answered(long number, long leaseId, long now) {
    if (!lifecycle.isCurrent(number)) {
      return slow.answered(number, leaseId);
    }
    lifecycle.responded(now);
    KeepAliveState kept = leases.get(leaseId);
    if (kept == null || !kept.isInFlight) {
      answersAwaited.remove(leaseId);
      return null;
    }
    kept.isInFlight = false;
    inFlight--;
    if (kept.isAnothersInFlight) {
      kept.isAnothersInFlight = false;
      attend(kept, now);
      pump(now);
      setAlarm(now);
      return null;
    }
    return new Attempt(kept, kept.sentNanos);
  }

  /** Stops renewing a lease, and records whether a response is still outstanding. */
  private void letGo(KeepAliveState kept) {
    kept.isQueued = false;
    if (kept.isInFlight) {
      kept.isInFlight = false;
      kept.isAnothersInFlight = false;
      inFlight--;
      answersAwaited.add(kept.id);
    }
  }

  /** Notes that a stream can take more. */
  public void writable(long number) {
    if (lifecycle.isCurrent(number)) {
      long now = clock.nanoTime();
      pump(now);
      setAlarm(now);
    }
  }

  /** Notes that a stream has ended by itself. */
  public void ended(long number) {
    slow.close(number);
    if (lifecycle.isCurrent(number)) {
      long now = clock.nanoTime();
      streamFailed(now);
      setAlarm(now);
    }
  }

  /**
   * Handles a member that does not support the stream's renewal protocol. Reopens the stream to it
   * at once with another protocol, and resends the renewals in flight.
   */
  public void unsupported(long number) {
    slow.close(number);
    if (lifecycle.isCurrent(number)) {
      reopen(clock.nanoTime());
    }
  }

  /** Renews all leases at once on a new stream, to learn which of them the new incarnation has. */
  public void incarnationChanged() {
    slow.closeAll();
    long now = clock.nanoTime();
    for (KeepAliveState kept : List.copyOf(leases.values())) {
      kept.isOfFormerIncarnation = true;
      kept.nextSendNanos = now;
      attend(kept, now);
    }
    if (lifecycle.isOpen()) {
      reopen(now);
    } else {
      setAlarm(now);
    }
  }

  private void reopen(long now) {
    queueWhatWasInFlight(now);
    lifecycle.reopen(now);
    pump(now);
    setAlarm(now);
  }

  /** Does what is due. */
  public void wake() {
    long now = clock.nanoTime();
    if (isAlarmSet && now - alarmNanos > STALL_NANOS) {
      lifecycle.ignorePause(now - alarmNanos);
    }
    isAlarmSet = false;
    wheel.advance(now, kept -> attend(kept, now));
    lifecycle.openIfDue(now);
    if (isWaiting() && now - lifecycle.silenceDeadlineNanos() >= 0) {
      retireStream(now);
    }
    closeIdleStream();
    pump(now);
    setAlarm(now);
  }

  /** Marks all leases lost with {@link LossReason#CLOSED}, and accepts no more. */
  public void close() {
    isClosed = true;
    for (KeepAliveState kept : List.copyOf(leases.values())) {
      lose(kept, LossReason.CLOSED);
    }
    closeIdleStream();
  }

  /** Updates a lease's state, queues its renewal if due, and schedules the next check. */
  private void attend(KeepAliveState kept, long now) {
    if (kept.isLost(now)) {
      lose(kept, kept.reasonOfSilence());
      return;
    }
    long until = kept.untilNanos(now);
    if (!kept.isAtRisk() && now - kept.riskNanos() >= 0) {
      kept.isAtRisk(true);
      audience.tell(kept, new LeaseEvent.AtRisk(kept.id, Duration.ofNanos(until - now)));
      giveUpStreamThatForgot(kept, now);
    }
    boolean isToRenew = !kept.isInFlight && !kept.isQueued && kept.needsRenewal();
    if (isToRenew && now - kept.nextSendNanos >= 0) {
      if (inFlight == 0 && ready.isEmpty()) {
        // The silence timeout starts only when a response is outstanding.
        lifecycle.countSilenceFrom(now);
      }
      kept.isQueued = true;
      ready.add(kept);
    }
    long due = until;
    if (!kept.isAtRisk()) {
      due = earlier(due, kept.riskNanos());
    }
    if (isToRenew && !kept.isQueued) {
      due = earlier(due, kept.nextSendNanos);
    }
    wheel.put(kept, due);
  }

  /** Abandons a stream that responds for other leases but not for this one. */
  private void giveUpStreamThatForgot(KeepAliveState kept, long now) {
    if (lifecycle.isOpen()
        && kept.isInFlight
        && now - kept.sentNanos > lifecycle.silenceLimitNanos()) {
      retireStream(now);
    }
  }

  private void pump(long now) {
    while (!ready.isEmpty() && lifecycle.isReady()) {
      KeepAliveState kept = ready.remove();
      boolean isDue = kept.isQueued && kept.needsRenewal();
      kept.isQueued = false;
      if (!isDue) {
        continue;
      }
      kept.isInFlight = true;
      kept.sentNanos = now;
      inFlight++;
      counters.sent();
      stream.renew(kept.id, kept.isTtlKnown ? kept.ttlNanos : TTL_UNKNOWN);
    }
    if (lifecycle.isOpen()) {
      stream.flush();
    }
  }

  private void retireStream(long now) {
    slow.add(lifecycle.retire(), leases.values(), answersAwaited);
    streamFailed(now);
  }

  private void streamFailed(long now) {
    queueWhatWasInFlight(now);
    lifecycle.failOver(now);
  }

  private void queueWhatWasInFlight(long now) {
    List<KeepAliveState> again = new ArrayList<>(inFlight);
    for (KeepAliveState kept : leases.values()) {
      if (kept.isInFlight) {
        kept.isInFlight = false;
        kept.isAnothersInFlight = false;
        kept.isQueued = true;
        again.add(kept);
      }
    }
    inFlight = 0;
    answersAwaited.clear();
    again.addAll(ready);
    ready.clear();
    again.removeIf(kept -> !kept.isQueued);
    again.sort(Comparator.comparingLong(kept -> kept.riskNanos() - now));
    ready.addAll(again);
  }

  private boolean isWaiting() {
    return lifecycle.isOpen() && (inFlight > 0 || !ready.isEmpty());
  }

  private void closeIdleStream() {
    slow.closeObsolete();
    if (!leases.isEmpty()) {
      return;
    }
    lifecycle.close();
    inFlight = 0;
    answersAwaited.clear();
    ready.clear();
  }

  private void lose(KeepAliveState kept, LossReason reason) {
    letGo(kept);
    kept.isKept = false;
    wheel.remove(kept);
    leases.remove(kept.id, kept);
    kept.lost(reason);
    counters.kept(leases.size());
    if (reason != LossReason.CLOSED && !kept.isEndExpected) {
      counters.countLoss(reason);
    }
    audience.tell(kept, new LeaseEvent.Lost(kept.id, reason));
  }

  private long interval(KeepAliveState kept) {
    return (long) (kept.ttlNanos / 3.0 * (1 - JITTER_SHARE * random.nextShare()));
  }

  private void setAlarm(long now) {
    boolean isNeeded = false;
    long at = 0;
    if (!wheel.isEmpty()) {
      at = wheel.nextNanos();
      isNeeded = true;
    }
    if (lifecycle.isPlanned()) {
      at = isNeeded ? earlier(at, lifecycle.plannedNanos()) : lifecycle.plannedNanos();
      isNeeded = true;
    }
    if (isWaiting()) {
      long suspect = lifecycle.silenceDeadlineNanos();
      at = isNeeded ? earlier(at, suspect) : suspect;
      isNeeded = true;
    }
    if (isNeeded && !(isAlarmSet && alarmNanos - at <= 0 && alarmNanos - now > 0)) {
      isAlarmSet = true;
      alarmNanos = at;
      alarm.setAt(at);
    }
  }

  private static long earlier(long one, long other) {
    return one - other < 0 ? one : other;
  }
}
