package io.leasehold.server.fake;

import io.leasehold.core.time.NanoClock;
import org.jspecify.annotations.Nullable;

/** Follows another clock, and runs fast on request. A jump would look like a pause to a member. */
final class FastForwardClock implements NanoClock {
  private static final int SPEED = 8;

  private record Gain(long fromNanos, long nanos) {}

  private final NanoClock base;
  private volatile @Nullable Gain gain;

  FastForwardClock(NanoClock base) {
    this.base = base;
  }

  /** Runs fast until this clock is so far ahead. Call once. */
  void gain(long nanos) {
    gain = new Gain(base.nanoTime(), nanos);
  }

  @Override
  public long nanoTime() {
    Gain wanted = gain;
    long now = base.nanoTime();
    return wanted == null
        ? now
        : now + Math.min(wanted.nanos(), (SPEED - 1) * (now - wanted.fromNanos()));
  }
}
