package io.leasehold.jepsen.client;

import io.leasehold.jepsen.trace.Entry.Stall;
import java.util.function.Consumer;

/** Detects stalls of the harness by sleeping briefly and recording when it oversleeps. */
public final class RunnerStallMonitor {
  private static final long SLEEP_MILLIS = 10;

  /** Sleeping is never exact. */
  private static final long STALL_NANOS_MIN = 50_000_000;

  private RunnerStallMonitor() {}

  public static RepeatingTask start(RunClock clock, Consumer<? super Stall> trace) {
    return new RepeatingTask(
        "stall-detector",
        round -> {
          long fromNanos = clock.nowNanos();
          Thread.sleep(SLEEP_MILLIS);
          long toNanos = clock.nowNanos();
          if (toNanos - fromNanos >= STALL_NANOS_MIN) {
            trace.accept(new Stall(fromNanos, toNanos));
          }
        });
  }
}
