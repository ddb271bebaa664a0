package io.leasehold.server.port;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.TimeUnit;

/**
 * Detects pauses of an event loop, after which {@link StaleCallFilter} must drop the calls that
 * clients cancelled meanwhile. Input read after a stall may have waited in the sockets for as long.
 * Confined to the loop.
 */
final class StallDetector {
  /** Shorter pauses stay below client timeouts. */
  static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long TICK_MILLIS = 250;

  private final EventExecutor loop;
  private final NanoClock clock;
  private boolean isTicking;
  private long lastNanos;
  private long stalls;

  /** Any thread. The loop may sleep until its first connection asks. */
  StallDetector(EventExecutor loop, NanoClock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  /** Returns how many stalls there were, the one that ends with this call included. */
  long stalls() {
    long nowNanos = clock.nanoTime();
    if (!isTicking) {
      isTicking = true;
      var unused =
          loop.scheduleWithFixedDelay(
              this::stalls, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    } else if (nowNanos - lastNanos > STALL_NANOS) {
      stalls++;
    }
    lastNanos = nowNanos;
    return stalls;
  }
}
