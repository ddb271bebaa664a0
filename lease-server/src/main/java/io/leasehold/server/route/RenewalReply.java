package io.leasehold.server.route;

import java.util.Arrays;

/**
 * Receives the results of renewals that were requested together, in parts that may arrive at the
 * same time. Each position in the array of lease IDs comes once. Must not block.
 */
public interface RenewalReply {
  /** Sentinel TTL for a lease that did not exist at some point after the request. */
  long NO_LEASE = 0;

  /**
   * Delivers final results.
   *
   * @param positions indexes into the requested array
   * @param ttlMillis for each position, the lease's proven lifetime from some point after the
   *     request (rule S6), or {@link #NO_LEASE}
   */
  void answered(int[] positions, long[] ttlMillis);

  /** Nothing was promised about these leases. Retrying on any member is safe. */
  void failed(int[] positions, RequestFailure why);

  /** Reports that several leases do not exist. */
  default void notFound(int[] positions) {
    long[] ttlMillis = new long[positions.length];
    Arrays.fill(ttlMillis, NO_LEASE);
    answered(positions, ttlMillis);
  }
}
