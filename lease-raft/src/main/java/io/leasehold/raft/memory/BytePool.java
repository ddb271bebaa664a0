package io.leasehold.raft.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts reserved bytes against a limit. A reservation that is alone always fits, so that a limit
 * never rejects a call on an idle member. Any thread; nothing blocks.
 */
public final class BytePool {
  private final long bytesMax;
  private final AtomicLong taken = new AtomicLong();

  public BytePool(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public long bytesMax() {
    return bytesMax;
  }

  public long taken() {
    return taken.get();
  }

  public boolean isFull() {
    return taken() >= bytesMax;
  }

  /** Reserves bytes if they fit. */
  public boolean tryTake(long bytes) {
    return tryResize(0, bytes, bytesMax);
  }

  /** Changes a reservation, unless it grows and the pool would then exceed the given limit. */
  public boolean tryResize(long from, long to, long limit) {
    long before;
    do {
      before = taken.get();
      if (to > from && before > from && before - from + to > limit) {
        return false;
      }
    } while (!taken.compareAndSet(before, before - from + to));
    return true;
  }

  /**
   * Returns the limit for {@link #tryResize} that admits a reservation of this size unless the
   * other reservations fill the pool. The pool then exceeds its size by at most one reservation,
   * and a large reservation does not have to wait for an empty pool.
   */
  public long limitUnlessFull(long bytes) {
    return bytesMax - 1 + bytes;
  }

  /** Counts bytes that cannot be rejected. */
  public void take(long bytes) {
    taken.addAndGet(bytes);
  }

  public void release(long bytes) {
    taken.addAndGet(-bytes);
  }
}
