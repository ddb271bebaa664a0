package io.leasehold.client.internal.keepalive;

import io.leasehold.client.internal.time.Backoff;
import io.leasehold.client.internal.time.JitterSource;
import java.time.Duration;

/**
 * Opens and closes the streams that carry renewals, and replaces a stream that has failed or is
 * silent.
 *
 * <p>At most one stream is current. Confined to the owner thread.
 */
final class StreamLifecycle {
  /** The longest wait for responses before another member is asked. */
  private static final long SILENCE_MAX_NANOS = Duration.ofSeconds(3).toNanos();

  /** A leader under load may take this long to answer. */
  private static final long SILENCE_MIN_NANOS = Duration.ofMillis(250).toNanos();

  /** A ninth of the TTL for each member leaves time to ask three before a lease is at risk. */
  private static final int SILENCE_SHARE_OF_TTL = 9;

  /**
   * Leases that come and go one at a time, as those of brief locks, must not open a stream each.
   */
  private static final long OPEN_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private enum State {
    CLOSED,
    PLANNED,
    OPEN
  }

  private final KeepAliveEngine.Stream stream;
  private final JitterSource random;
  private final RenewalCounters counters;

  private State state = State.CLOSED;
  private long streamsOpened;
  private long number;
  private long openedNanos;
  private long plannedNanos;
  private int failures;
  private long silentSinceNanos;
  private long shortestTtlNanos = Long.MAX_VALUE;

  StreamLifecycle(KeepAliveEngine.Stream stream, JitterSource random, RenewalCounters counters) {
    this.stream = stream;
    this.random = random;
    this.counters = counters;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  boolean isCurrent(long streamNumber) {
    return isOpen() && streamNumber == number;
  }

  /** Returns whether a renewal would leave at once. */
  boolean isReady() {
    return isOpen() && stream.isReady();
  }

  /** Returns whether the next stream opens at {@link #plannedNanos}. */
  boolean isPlanned() {
    return state == State.PLANNED;
  }

  long plannedNanos() {
    return plannedNanos;
  }

  /** Opens a stream now or soon, unless one is open or planned. */
  void ensureOpen(long now) {
    if (state == State.CLOSED) {
      state = State.PLANNED;
      plannedNanos = streamsOpened == 0 ? now : openedNanos + OPEN_PAUSE_NANOS;
      openIfDue(now);
    }
  }

  void openIfDue(long now) {
    if (isPlanned() && now - plannedNanos >= 0) {
      open(now, failures > 0);
    }
  }

  /** Replaces the current stream at once, without leaving its member. */
  void reopen(long now) {
    stream.close(number);
    open(now, false);
  }

  private void open(long now, boolean isElsewhere) {
    state = State.OPEN;
    number = ++streamsOpened;
    openedNanos = now;
    silentSinceNanos = now;
    counters.opened();
    stream.open(number, isElsewhere);
  }

  /** Plans a stream to the next member, after a back-off. */
  void failOver(long now) {
    state = State.PLANNED;
    plannedNanos = now + Backoff.STREAM.pauseNanos(failures++, random);
  }

  /**
   * Stops sending on the current stream, which stays open for late responses. Returns its number.
   */
  long retire() {
    stream.retire();
    return number;
  }

  /** Makes a retired stream the current one again. */
  void resume(long retired, long now) {
    if (isOpen()) {
      stream.close(number);
    }
    state = State.OPEN;
    number = retired;
    responded(now);
    stream.resume(retired);
  }

  /** Closes the current stream, because no lease is left. */
  void close() {
    if (isOpen()) {
      stream.close(number);
    }
    state = State.CLOSED;
    failures = 0;
    shortestTtlNanos = Long.MAX_VALUE;
  }

  void noteTtl(long ttlNanos) {
    shortestTtlNanos = Math.min(shortestTtlNanos, ttlNanos);
  }

  void responded(long now) {
    failures = 0;
    countSilenceFrom(now);
  }

  void countSilenceFrom(long now) {
    silentSinceNanos = now;
  }

  /** Does not count a pause of this process as silence, since responses may be waiting unread. */
  void ignorePause(long nanos) {
    silentSinceNanos += nanos;
  }

  /** Returns how long a member may owe a response. */
  long silenceLimitNanos() {
    return Math.max(
        SILENCE_MIN_NANOS, Math.min(SILENCE_MAX_NANOS, shortestTtlNanos / SILENCE_SHARE_OF_TTL));
  }

  /** Returns the instant at which the current stream counts as silent, if it owes a response. */
  long silenceDeadlineNanos() {
    return silentSinceNanos + silenceLimitNanos();
  }
}
