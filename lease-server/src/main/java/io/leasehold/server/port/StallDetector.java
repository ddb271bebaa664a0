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

  private final NanoClock clock;
  private long lastNanos;
  private long stalls;

  private StallDetector(NanoClock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanoTime();
  }

  /** Starts to watch a loop. Any thread. */
  static StallDetector watch(EventExecutor loop, NanoClock clock) {
    StallDetector detector = new StallDetector(clock);
    var unused =
        loop.scheduleWithFixedDelay(
            detector::stalls, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    return detector;
  }

  /** Returns how many stalls there were, the one that ends with this call included. */
  long stalls() {
    long nowNanos = clock.nanoTime();
    if (nowNanos - lastNanos > STALL_NANOS) {
      stalls++;
    }
    lastNanos = nowNanos;
    return stalls;
  }
}
