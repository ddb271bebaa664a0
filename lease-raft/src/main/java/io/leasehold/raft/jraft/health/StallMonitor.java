package io.leasehold.raft.jraft.health;

import io.leasehold.core.time.NanoClock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this member is alive but of no use: a write to its disk does not return, or it
 * applies nothing though entries are committed.
 *
 * <p>It only knows what its callers' samples show, since any thread of the engine may be the one
 * that hangs. Any thread; never blocks.
 */
final class StallMonitor {
  /** Election timeouts after which a wait is a stall. */
  private static final int ELECTIONS = 3;

  /** Measures for how long a value has stayed the same. */
  private static final class Wait {
    private long value;
    private long nanos;

    /** Returns the time waited; the value 0 means that nothing is awaited. */
    long sample(long now, long elapsedNanos) {
      nanos = now != 0 && now == value ? nanos + elapsedNanos : 0;
      value = now;
      return nanos;
    }
  }

  private final NanoClock clock;
  private final long electionNanos;
  private final LongSupplier pendingWrite;
  private final LongSupplier appliedIndex;
  private final LongSupplier applySteps;
  private final LongSupplier committedIndex;
  private final Wait disk = new Wait();
  private final Wait apply = new Wait();
  private long sampledNanos;
  private volatile long hangingWrite;

  /**
   * @param pendingWrite identifies the write in progress; 0 if there is none
   * @param applySteps grows within a commit, which may take seconds on a starved host
   * @param committedIndex the highest index that this member knows to be committed
   */
  StallMonitor(
      NanoClock clock,
      int electionTimeoutMillis,
      LongSupplier pendingWrite,
      LongSupplier appliedIndex,
      LongSupplier applySteps,
      LongSupplier committedIndex) {
    this.clock = clock;
    this.electionNanos = electionTimeoutMillis * 1_000_000L;
    this.pendingWrite = pendingWrite;
    this.appliedIndex = appliedIndex;
    this.applySteps = applySteps;
    this.committedIndex = committedIndex;
    this.sampledNanos = clock.nanoTime();
  }

  /** Takes a sample; returns what {@link io.leasehold.raft.ReplicaMaintenance#stall} does. */
  synchronized @Nullable String check() {
    long now = clock.nanoTime();
    // A pause of the whole process is no stall.
    long elapsedNanos = Math.min(now - sampledNanos, electionNanos / 2);
    sampledNanos = now;
    long write = pendingWrite.getAsLong();
    long applied = appliedIndex.getAsLong();
    long committed = committedIndex.getAsLong();
    long diskNanos = disk.sample(write, elapsedNanos);
    long position = applied + applySteps.getAsLong() + 1;
    long applyNanos = apply.sample(applied < committed ? position : 0, elapsedNanos);
    hangingWrite = diskNanos >= ELECTIONS * electionNanos ? write : 0;
    if (hangingWrite != 0) {
      return "the disk is stalled: a write has been pending for " + seconds(diskNanos);
    }
    return applyNanos < ELECTIONS * electionNanos
        ? null
        : String.format(
            "nothing was applied for %s (committed entries waiting: %d)",
            seconds(applyNanos), committed - applied);
  }

  /** Returns whether the write that the last sample found hanging has still not returned. */
  boolean isDiskHanging() {
    long write = hangingWrite;
    return write != 0 && write == pendingWrite.getAsLong();
  }

  private static String seconds(long nanos) {
    return Math.max(1, nanos / 1_000_000_000) + " s";
  }
}
