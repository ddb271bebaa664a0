package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.EtcdError;
import java.util.concurrent.CompletableFuture;

/**
 * Estimates and limits the memory of the held locks and waiters that this member tracks.
 *
 * <p>A new acquire reserves memory until the log has decided it, and its {@link Claim} counts from
 * then on. An acquire with a token is never refused, because its client would lose the lock. Any
 * thread.
 */
public final class ClaimMemory {
  private static final int HELD_BYTES = 220;

  /** Includes an empty queue, since each waiter may wait for another lock. */
  private static final int WAITER_BYTES = 1400;

  /** A waiter's name is also in its rule and in its queue. */
  private static final int WAITER_KEY_COPIES = 4;

  /** The holders and waiters of a failed member must fit too. */
  private static final int RECONNECT_FACTOR = 2;

  private final BytePool pool;
  private final BytePool inFlight;

  ClaimMemory(long bytesMax) {
    this.pool = new BytePool(bytesMax);
    this.inFlight = new BytePool(bytesMax / 2);
  }

  static long ofHolder(ByteArray key) {
    return (long) HELD_BYTES + key.length();
  }

  static long ofWaiter(ByteArray key, boolean hasOwnCall) {
    return WAITER_BYTES
        + (long) WAITER_KEY_COPIES * key.length()
        + (hasOwnCall ? MemoryPlan.CALL_BYTES : 0);
  }

  /**
   * Reserves memory for a new acquire, unless it would exceed the limit. The acquires in flight may
   * exceed it by half, because they count as waiters, and most become holders.
   */
  boolean tryReserve(long bytes) {
    return tryReserve(bytes, pool.bytesMax());
  }

  /**
   * Reserves memory beyond the limit for an acquire whose key exists, and fails otherwise. This has
   * a limit too, because any number of calls may wait with one key.
   */
  CompletableFuture<Void> reserveIfQueued(long bytes, KeyAccess keys, ByteArray key) {
    return keys.read(
            KeyBounds.single(key), view -> view.getWithoutValue(key, view.revision()) != null)
        .thenAccept(
            isQueued -> {
              if (!isQueued || !tryReserve(bytes, RECONNECT_FACTOR * pool.bytesMax())) {
                throw EtcdError.NO_LOCK_MEMORY.status().asRuntimeException();
              }
            });
  }

  private boolean tryReserve(long bytes, long bytesMax) {
    long room = bytesMax - pool.taken();
    return bytes == 0
        || (bytes <= room && inFlight.tryResize(0, bytes, room + inFlight.bytesMax()));
  }

  void endReservation(long bytes) {
    inFlight.release(bytes);
  }

  boolean mayFollow() {
    return pool.taken() < RECONNECT_FACTOR * pool.bytesMax();
  }

  void take(long bytes) {
    pool.take(bytes);
  }

  void release(long bytes) {
    pool.release(bytes);
  }

  public long taken() {
    return pool.taken();
  }
}
