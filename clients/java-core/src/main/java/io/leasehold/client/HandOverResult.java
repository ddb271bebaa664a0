package io.leasehold.client;

import java.util.List;

/**
 * Describes a hand-over request that the cluster has recorded.
 *
 * @param token the fencing token of the holder that was asked
 * @param isTold whether the holder can be notified; false for clients without hand-over support,
 *     such as etcd's
 * @param steppedBack how many waiters were moved behind the chosen waiter
 * @param leaseKeys up to 100 keys that are deleted if the holder misses the deadline; empty if
 *     there is no deadline
 */
public record HandOverResult(long token, boolean isTold, int steppedBack, List<Bytes> leaseKeys) {
  public HandOverResult {
    leaseKeys = List.copyOf(leaseKeys);
  }
}
