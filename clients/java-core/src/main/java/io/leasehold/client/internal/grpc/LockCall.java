package io.leasehold.client.internal.grpc;

import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.client.LeaseholdException;

/**
 * Tracks one request of a {@link LockExchange} across its streams. Confined to the network thread.
 */
abstract class LockCall {
  /** The ID under which this was sent on the open stream; 0 if it was not. */
  long id;

  /** Whether the open stream owes a first response. */
  boolean isAwaited;

  /** Whether a sending had no response, so that it may take effect at any time. */
  boolean isInDoubt;

  /** Numbers the acquires of a client as they begin; 0 for a release. */
  long order;

  long deadlineNanos;

  /**
   * Builds the request for one sending.
   *
   * @param number larger than that of any earlier sending of this client
   */
  abstract LockRequest.Builder next(long number, long nowNanos);

  /** Returns whether more responses follow this one. */
  abstract boolean isOpenAfter(LockStatus.State state);

  abstract void answered(LockStatus status);

  abstract void unsupported();

  abstract void failed(LeaseholdException failure);

  /** Ends this if it is of no use in the given incarnation, and returns whether it did. */
  boolean endIfObsolete(long incarnation) {
    return false;
  }

  /** Returns whether this has a key in a queue, and so is repeated beyond the request timeout. */
  boolean hasKey() {
    return false;
  }

  /** Notes that a call with a key has had no response for a request timeout. */
  void overdue(LeaseholdException failure) {}
}
