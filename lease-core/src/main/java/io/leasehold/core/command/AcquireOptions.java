package io.leasehold.core.command;

/**
 * Describes how a key waits and holds.
 *
 * @param waits whether to queue when the lock is taken
 * @param isFollowed whether its client has a stream, on which it can be asked to hand over
 * @param priority 0 for none
 */
public record AcquireOptions(boolean waits, boolean isFollowed, int priority) {
  public AcquireOptions {
    if (priority < 0) {
      throw new IllegalArgumentException("the priority is negative");
    }
  }
}
