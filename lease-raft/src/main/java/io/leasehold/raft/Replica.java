package io.leasehold.raft;

import java.time.Duration;

/**
 * Holds one member's copy of the cluster: its log, its state and their upkeep. A service takes only
 * the parts that it needs.
 */
public interface Replica extends AutoCloseable {
  ReplicatedLog log();

  ReplicatedState state();

  ReplicaMaintenance maintenance();

  /**
   * Transfers leadership if held, waits at most {@code transferMax} for a new leader, and stops. If
   * that is zero, stops at once without a transfer. The state stays on disk. Blocks.
   */
  void close(Duration transferMax);

  @Override
  void close();
}
