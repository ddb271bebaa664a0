package io.leasehold.raft.propose;

import io.leasehold.core.command.Command;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.SmallSizes;

/**
 * Limits the bytes of the leader's queued commands, and reserves a quarter for leases and locks.
 * The last command may exceed its limit, so that a request of any allowed size gets through. Any
 * thread.
 */
final class ProposalQueueMemory {
  private final BytePool small;
  private final BytePool large;

  ProposalQueueMemory(long bytesMax) {
    this.small = new BytePool(bytesMax);
    this.large = new BytePool(bytesMax / 4 * 3);
  }

  boolean tryTake(Command command, CommandSize size) {
    boolean isLarge = isLarge(command, size);
    BytePool pool = isLarge ? large : small;
    // A large command that exceeds its limit does not take the reserve.
    long others = isLarge ? small.taken() : Math.min(large.taken(), large.bytesMax());
    return pool.tryResize(0, size.bytes(), pool.limitUnlessFull(size.bytes()) - others);
  }

  void release(Command command, CommandSize size) {
    (isLarge(command, size) ? large : small).release(size.bytes());
  }

  long taken() {
    return small.taken() + large.taken();
  }

  /** Only values make a command large. A revoke of many leases may use the reserve. */
  private static boolean isLarge(Command command, CommandSize size) {
    return size.bytes() >= SmallSizes.COMMAND_BYTES
        && (command instanceof Command.Transact || command instanceof Command.Acquire);
  }
}
