package io.leasehold.client.internal;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits waits while the JVM shuts down, counted from when one of them first notices the shutdown.
 * Any thread.
 */
public final class ShutdownLimit {
  private final MonotonicClock clock;
  private final Duration limit;
  private @Nullable Long sinceNanos;

  public ShutdownLimit(MonotonicClock clock, Duration limit) {
    this.clock = clock;
    this.limit = limit;
  }

  public synchronized boolean isReached() {
    if (sinceNanos == null && isShuttingDown()) {
      sinceNanos = clock.nanoTime();
    }
    return sinceNanos != null
        && Duration.ofNanos(clock.nanoTime() - sinceNanos).compareTo(limit) >= 0;
  }

  /** The JDK reveals a shutdown only by refusing to change its hooks. */
  private static boolean isShuttingDown() {
    try {
      Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}, "leasehold-unregistered"));
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }
}
