package io.leasehold.client.internal.time;

import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Reads {@link System#nanoTime} and adds the time that it missed while the machine was suspended.
 * All clients in this process share this clock.
 *
 * <p>The missed time comes from the machine's uptime, which takes some microseconds to read. It is
 * therefore read four times a second, and whenever the wall clock shifts against the monotonic
 * clock, as in a suspension. If the uptime is unavailable, nothing is added. Any thread.
 */
public final class SystemMonotonicClock implements MonotonicClock {
  /** For a wall clock that was set back by just the length of a suspension. */
  static final long LOOK_NANOS = 250_000_000L;

  /** The wall clock has steps of a millisecond, and two clocks are never read at once. */
  private static final long WALL_NOISE_NANOS = 5_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** The maximum number of attempts when the thread is paused during a reading. */
  private static final int READINGS_MAX = 3;

  private static final long READING_NANOS_MAX = 1_000_000L;

  private static final SystemMonotonicClock SHARED =
      new SystemMonotonicClock(
          System::nanoTime, System::currentTimeMillis, Uptime.of(Path.of("/proc/uptime"))::nanos);

  private final LongSupplier monotonic;
  private final LongSupplier wallMillis;
  private final LongSupplier uptime;
  private volatile Look last;

  /**
   * Holds the latest uptime sample.
   *
   * @param atNanos when, on the monotonic clock
   * @param wallAheadNanos by how much the wall clock was ahead of the monotonic one
   * @param missedNanos how long the monotonic clock was stopped in total, or a little more
   * @param leastNanos by how much the uptime is ahead of the monotonic clock, at least
   * @param mostNanos the same, at most
   * @param isTrusted whether the uptime is reliable
   */
  private record Look(
      long atNanos,
      long wallAheadNanos,
      long missedNanos,
      long leastNanos,
      long mostNanos,
      boolean isTrusted) {}

  SystemMonotonicClock(LongSupplier monotonic, LongSupplier wallMillis, LongSupplier uptime) {
    this.monotonic = monotonic;
    this.wallMillis = wallMillis;
    this.uptime = uptime;
    this.last = look(0);
  }

  /** Returns the clock. */
  public static SystemMonotonicClock shared() {
    return SHARED;
  }

  @Override
  public long nanoTime() {
    Look known = last;
    long now = monotonic.getAsLong();
    if (!known.isTrusted) {
      return now + known.missedNanos;
    }
    // Read second: a suspension between the two shows.
    long wallAhead = wallMillis.getAsLong() * NANOS_PER_MILLI - now;
    boolean isQuiet =
        now - known.atNanos < LOOK_NANOS
            && Math.abs(wallAhead - known.wallAheadNanos) < WALL_NOISE_NANOS;
    return now + (isQuiet ? known : lookAgain()).missedNanos;
  }

  private synchronized Look lookAgain() {
    Look before = last;
    Look now = look(before.missedNanos);
    if (!now.isTrusted || now.mostNanos - before.leastNanos < -Uptime.STEP_NANOS) {
      // An uptime that goes backwards or stops is invalid: the file is masked or
      // container-specific.
      now = withoutUptime(now);
    } else if (now.leastNanos - before.mostNanos > Uptime.STEP_NANOS) {
      // Overestimates: a lease may be given up too early, but not too late.
      now = missing(now, now.mostNanos - before.leastNanos);
    } else {
      now = narrowed(now, before);
    }
    last = now;
    return now;
  }

  private Look look(long missedNanos) {
    // Read first, so that the next reading detects any later suspension.
    long at = monotonic.getAsLong();
    long wallAhead = wallMillis.getAsLong() * NANOS_PER_MILLI - at;
    long begun = at;
    long ended = at;
    long up = Uptime.UNKNOWN;
    for (int i = 0; i < READINGS_MAX; i++) {
      begun = monotonic.getAsLong();
      up = uptime.getAsLong();
      ended = monotonic.getAsLong();
      if (ended - begun <= READING_NANOS_MAX) {
        break;
      }
    }
    return new Look(
        at,
        wallAhead,
        missedNanos,
        up - ended,
        up + Uptime.STEP_NANOS - begun,
        up != Uptime.UNKNOWN);
  }

  private static Look withoutUptime(Look look) {
    return new Look(look.atNanos, look.wallAheadNanos, look.missedNanos, 0, 0, false);
  }

  private static Look missing(Look look, long moreNanos) {
    return new Look(
        look.atNanos,
        look.wallAheadNanos,
        look.missedNanos + moreNanos,
        look.leastNanos,
        look.mostNanos,
        true);
  }

  /** The offset is unchanged; two readings narrow its bounds. */
  private static Look narrowed(Look look, Look before) {
    return new Look(
        look.atNanos,
        look.wallAheadNanos,
        look.missedNanos,
        Math.max(look.leastNanos, before.leastNanos),
        Math.min(look.mostNanos, before.mostNanos),
        true);
  }
}
