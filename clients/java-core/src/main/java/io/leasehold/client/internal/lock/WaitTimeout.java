package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;

/** Limits how long a caller waits, counted from when this is created. Immutable. */
public final class WaitTimeout {
  private static final Duration MAX = Duration.ofDays(36_500);

  /** Lists how a caller waits for a lock that is taken. */
  enum Kind {
    /** It waits for the response alone. */
    NONE,
    TIMED,
    ENDLESS
  }

  final Kind kind;
  private final MonotonicClock clock;
  private final long beginNanos;
  private final long mostNanos;

  private WaitTimeout(MonotonicClock clock, Kind kind, Duration most) {
    this.clock = clock;
    this.kind = kind;
    this.beginNanos = clock.nanoTime();
    this.mostNanos = nanos(most);
  }

  public static WaitTimeout endless(MonotonicClock clock) {
    return new WaitTimeout(clock, Kind.ENDLESS, MAX);
  }

  public static WaitTimeout of(MonotonicClock clock, Duration most) {
    return most.isZero() || most.isNegative()
        ? new WaitTimeout(clock, Kind.NONE, Duration.ZERO)
        : new WaitTimeout(clock, Kind.TIMED, most);
  }

  /** Returns a duration in nanoseconds, capped so that instants stay comparable. */
  public static long nanos(Duration duration) {
    return (duration.compareTo(MAX) < 0 ? duration : MAX).toNanos();
  }

  public boolean isUnlimited() {
    return mostNanos == MAX.toNanos();
  }

  long elapsedNanos() {
    return clock.nanoTime() - beginNanos;
  }

  /** Returns what is left, at least 0. */
  public long leftNanos() {
    return Math.max(0, mostNanos - elapsedNanos());
  }
}
