package io.leasehold.core.log;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;

/**
 * Proposes commands to the replicated log, on the leader.
 *
 * <p>Commands proposed by one thread for one term are committed in the order in which they were
 * proposed, or not at all; the lessor relies on that when it clears a checkpoint.
 *
 * <p>Once an appended command has been reported as {@link ProposalResult.Unknown}, no further
 * command is appended for its term. The lessor relies on that when it repeats a revoke: a second
 * copy could end a later lease with the same ID.
 */
public interface CommandLog {
  /**
   * Proposes a command that is to be appended only while this member leads {@code term}. Never
   * blocks, never throws. The callback is called exactly once, from any thread, possibly before
   * this method returns; it must not block.
   */
  void propose(Command command, long term, Callback callback);

  /**
   * Proposes a command together with its request, as {@link #propose(Command, long, Callback)}. A
   * log that keeps no requests proposes the command alone.
   */
  default void propose(LoggedCommand command, long term, Callback callback) {
    propose(command.command(), term, callback);
  }

  /** Receives the result of one proposed command. */
  @FunctionalInterface
  interface Callback {
    void complete(ProposalResult result);
  }
}
