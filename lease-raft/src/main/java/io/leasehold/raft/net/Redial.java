package io.leasehold.raft.net;

import io.leasehold.core.time.NanoClock;

/**
 * Decides when a refused connection is closed, so that its host name is resolved again: another
 * process may have the address. Any thread.
 */
public final class Redial {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final NanoClock clock;
  private boolean isRefused;
  private long lastNanos;

  public Redial(NanoClock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanoTime() - INTERVAL_NANOS;
  }

  public synchronized void refused() {
    isRefused = true;
  }

  public synchronized void accepted() {
    isRefused = false;
  }

  /** Returns true after a refusal, at most once a second. */
  public synchronized boolean takeIfDue() {
    if (!isRefused || clock.nanoTime() - lastNanos < INTERVAL_NANOS) {
      return false;
    }
    isRefused = false;
    lastNanos = clock.nanoTime();
    return true;
  }
}
