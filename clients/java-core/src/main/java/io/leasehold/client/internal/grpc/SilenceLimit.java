package io.leasehold.client.internal.grpc;

import java.time.Duration;

/**
 * Decides how long a member may owe a response. The limit grows after each timeout, so that a
 * cluster whose members are all slow still gets through. Any thread; of concurrent updates, one
 * counts.
 */
final class SilenceLimit {
  /** Leaves time to try other members within the request timeout. */
  private static final long LEAST_NANOS = Duration.ofSeconds(3).toNanos();

  private static final double GROWTH = 1.5;
  private static final double DECAY = 0.9;

  private final long mostNanos;
  private volatile long nanos = LEAST_NANOS;

  SilenceLimit(Duration requestTimeout) {
    mostNanos = requestTimeout.toNanos();
  }

  long nanos() {
    return nanos;
  }

  void exceeded() {
    set(nanos * GROWTH);
  }

  void respondedAfter(long waitedNanos) {
    set(Math.max(nanos * DECAY, waitedNanos * GROWTH));
  }

  private void set(double wantedNanos) {
    nanos = Math.max(LEAST_NANOS, Math.min(mostNanos, (long) wantedNanos));
  }
}
