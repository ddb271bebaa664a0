package io.leasehold.raft.state;

/**
 * Holds a temporary on-disk copy of the replicated state, from which a backup is written, until it
 * is closed.
 */
public interface StateCopy extends StateSource, AutoCloseable {
  @Override
  void close();
}
