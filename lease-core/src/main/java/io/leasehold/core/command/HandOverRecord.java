package io.leasehold.core.command;

import io.leasehold.core.key.ByteArray;

/**
 * Records that a holder was asked to release its lock.
 *
 * @param token the holder's
 * @param to the key of the waiter that is to be next; empty for any
 * @param millis when it was asked, in milliseconds since 1970 by the leader's clock
 * @param withinMillis the deadline, counted from then; 0 for none
 */
public record HandOverRecord(
    long token, String reason, ClientIdentity by, ByteArray to, long millis, long withinMillis) {
  /** Returns the deadline in milliseconds since 1970; {@link Long#MAX_VALUE} for none. */
  public long deadlineMillis() {
    return withinMillis == 0 ? Long.MAX_VALUE : millis + withinMillis;
  }
}
