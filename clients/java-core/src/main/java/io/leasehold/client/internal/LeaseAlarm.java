package io.leasehold.client.internal;

import io.leasehold.client.internal.keepalive.KeepAliveEngine;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the keepalive engine at a given instant. JVM timers stop while the machine is suspended, so
 * it sleeps in short intervals and checks the clock after each. Confined to the owner thread.
 */
public final class LeaseAlarm implements KeepAliveEngine.Alarm {
  /** The maximum delay in detecting a lost lease after the machine resumes. */
  static final long SLEEP_MAX_NANOS = Duration.ofMillis(250).toNanos();

  private final Owner owner;
  private final MonotonicClock clock;
  private final Runnable wake;
  private @Nullable Future<?> sleeping;
  private long atNanos;

  public LeaseAlarm(Owner owner, MonotonicClock clock, Runnable wake) {
    this.owner = owner;
    this.clock = clock;
    this.wake = wake;
  }

  @Override
  public void setAt(long nanos) {
    if (sleeping != null) {
      sleeping.cancel(false);
    }
    atNanos = nanos;
    sleep(clock.nanoTime());
  }

  private void sleep(long now) {
    long soon = now + SLEEP_MAX_NANOS;
    sleeping = owner.executeAt(atNanos - soon < 0 ? atNanos : soon, this::look);
  }

  private void look() {
    long now = clock.nanoTime();
    if (now - atNanos >= 0) {
      wake.run();
    } else {
      sleep(now);
    }
  }
}
