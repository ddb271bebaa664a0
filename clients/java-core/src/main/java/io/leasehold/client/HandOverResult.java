package io.leasehold.client;

import java.util.List;

/**
 * Describes a request to hand over that the cluster has recorded.
 *
 * @param token the fencing token of the holder that was asked
 * @param isTold false if the holder's client never hears of the request, as those of etcd and of
 *     0.2
 * @param steppedBack how many waiters went behind the chosen one
 * @param leaseKeys with a deadline: the first keys that expire with the holder's lease
 */
public record HandOverResult(long token, boolean isTold, int steppedBack, List<Bytes> leaseKeys) {
  public HandOverResult {
    leaseKeys = List.copyOf(leaseKeys);
  }
}
