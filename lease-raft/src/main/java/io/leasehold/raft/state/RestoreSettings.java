package io.leasehold.raft.state;

import io.leasehold.core.state.LockDelay;
import io.leasehold.core.state.RestoreMarker;
import java.time.Duration;

/**
 * Holds what a restore adds to the state of a backup.
 *
 * @param lockDelay of the {@link LockDelay}; zero for none
 */
public record RestoreSettings(RestoreMarker marker, Duration lockDelay) {}
