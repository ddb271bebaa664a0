package io.leasehold.testkit;

import io.leasehold.core.time.NanoClock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Provides the lease clock of one test cluster: process time plus an offset that tests advance. Any
 * thread.
 *
 * <p>Each reading advances the offset one step toward its target, so the clock moves as fast as the
 * lessor reads it. The lessor would treat a larger jump as its own pause, and extend leases by that
 * time.
 */
final class LeaseTime implements NanoClock {
  private final NanoClock process;
  private final long stepNanos;
  private final AtomicLong aheadNanos = new AtomicLong();
  private final AtomicLong goalNanos = new AtomicLong();

  /**
   * @param stepNanos longer than the lessor's sleep, or it would sleep between readings; twice this
   *     value must not count as a pause
   */
  LeaseTime(NanoClock process, long stepNanos) {
    this.process = process;
    this.stepNanos = stepNanos;
  }

  @Override
  public long nanoTime() {
    long ahead = aheadNanos.get();
    long goal = goalNanos.get();
    if (ahead < goal) {
      // A thread that loses the race finds the time already advanced.
      aheadNanos.compareAndSet(ahead, Math.min(ahead + stepNanos, goal));
    }
    // Read in this order: both values only grow, so the result is monotonic.
    return aheadNanos.get() + process.nanoTime();
  }

  /** Advances the time for all members, step by step. */
  void advance(long nanos) {
    goalNanos.addAndGet(nanos);
  }

  /** Returns whether the time has reached its target. */
  boolean isThere() {
    return aheadNanos.get() == goalNanos.get();
  }

  /** Returns a clock for one member. */
  MemberClock forMember() {
    return new MemberClock(this);
  }

  /**
   * Provides one member's clock, which stops while the member is paused and then jumps to the
   * shared time, as for a stopped and continued process.
   */
  static final class MemberClock implements NanoClock {
    private final NanoClock time;
    private @Nullable Long stoppedAt;

    private MemberClock(NanoClock time) {
      this.time = time;
    }

    /** Locked, so that no thread reads a time beyond the one at which the clock stops. */
    @Override
    public synchronized long nanoTime() {
      return stoppedAt == null ? time.nanoTime() : stoppedAt;
    }

    synchronized void stop() {
      stoppedAt = nanoTime();
    }

    synchronized void go() {
      stoppedAt = null;
    }
  }
}
