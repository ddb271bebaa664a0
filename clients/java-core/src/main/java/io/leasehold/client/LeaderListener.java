package io.leasehold.client;

import java.util.Optional;

/** Receives the leader changes that a {@link LeaderView} observes. */
@FunctionalInterface
public interface LeaderListener {
  /** Called when there is a new leader, or no leader. */
  void on(Optional<Leader> leader);
}
