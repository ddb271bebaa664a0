package io.leasehold.client;

import java.time.Duration;
import java.util.List;

/**
 * Describes a lease as the cluster reports it.
 *
 * @param id the lease's ID
 * @param grantedTtl how long it lives after each renewal
 * @param left its remaining time without a renewal, in whole seconds
 * @param keys the attached keys, in order; empty unless requested
 */
public record LeaseStatus(long id, Duration grantedTtl, Duration left, List<Bytes> keys) {
  public LeaseStatus {
    keys = List.copyOf(keys);
  }
}
