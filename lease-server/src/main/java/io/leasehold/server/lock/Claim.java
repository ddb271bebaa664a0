package io.leasehold.server.lock;

import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Represents a client's interest in one key of a lock: it waits until the key holds the lock, or
 * holds it and wants to know when the key is gone.
 *
 * <p>{@link LockClaims} calls the methods under its lock, so they must not block. It calls at most
 * one of those that end the claim, and has removed the claim by then.
 */
abstract class Claim {
  /** {@link LockClaims#hold} replaces it by an equal one that the member keeps anyway. */
  ByteArray key;

  final long token;

  /* Written and read only by LockClaims, under its lock. */
  long leaseId;
  long order;
  @Nullable Claim nextOfKey;
  LockClaims.@Nullable Waiters waiters;

  Claim(ByteArray key, long token) {
    this.key = key;
    this.token = token;
  }

  /** Estimates the heap of this claim and of what it keeps. The result never changes. */
  abstract long heapBytes();

  /**
   * The key holds its lock. Apply thread.
   *
   * @param own the key at {@code revision}, possibly without its value
   */
  void admitted(VersionedKeyValue own, long revision) {}

  /** The key is gone, by a release or otherwise. */
  abstract void gone(boolean isReleased);

  /** Returns the attempt of a waiter of the service Locks, which a later one replaces; else 0. */
  long attempt() {
    return 0;
  }

  boolean hasPriority() {
    return false;
  }

  /** Returns the priority if the waiter has waited long enough for it; otherwise 0. */
  int duePriority() {
    return 0;
  }

  /**
   * A key has left the queue in which this has the best due priority of this member's waiters. The
   * claim stays.
   */
  void queueChanged() {}

  /** An older key in the queue may not be a lock's. Possibly repeated; the claim stays. */
  void behindKeyInDoubt(ByteArray older) {}

  /** The holder is asked to hand over, possibly not for the first time. The claim stays. */
  void asked(HandOverRecord request) {}

  /** A later attempt waits for the key. */
  void superseded() {}

  /** Called instead by the stream that has removed the claim, because nobody listens any more. */
  void abandoned() {}
}
