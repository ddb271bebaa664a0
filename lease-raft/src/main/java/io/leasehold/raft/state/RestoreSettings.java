package io.leasehold.raft.state;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.LockDelay;
import io.leasehold.core.state.RestoreMarker;
import java.time.Duration;

/**
 * Holds what a restore adds to the state of a backup.
 *
 * @param lockDelay of the {@link LockDelay}; zero for none
 */
public record RestoreSettings(RestoreMarker marker, Duration lockDelay) {
  /** Returns the version of the restored state. Earlier releases would ignore a delay. */
  public int clusterVersion(StateSource.Summary backup) {
    int needed = lockDelay.isZero() ? ClusterVersion.FIRST : ClusterVersion.ONE_QUEUE;
    return Math.max(backup.clusterVersion(), needed);
  }
}
