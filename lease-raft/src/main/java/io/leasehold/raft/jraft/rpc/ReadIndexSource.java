package io.leasehold.raft.jraft.rpc;

import java.util.function.LongConsumer;

/** Provides the leader's read index: the highest commit index that can have been observed. */
@FunctionalInterface
public interface ReadIndexSource {
  /** The read index is unknown, because this member cannot prove that it leads. */
  long UNKNOWN = -1;

  /**
   * Calls back with an index that covers everything visible to any client before this call, or with
   * {@link #UNKNOWN}. Any thread; does not block.
   */
  void readIndex(LongConsumer done);
}
