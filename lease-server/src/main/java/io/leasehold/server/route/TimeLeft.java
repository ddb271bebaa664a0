package io.leasehold.server.route;

/**
 * Holds the answer to a LeaseTimeToLive query: a lease's remaining time and its TTL.
 *
 * @param ttlMillis its TTL at the last renewal
 */
public record TimeLeft(long remainingMillis, long ttlMillis) {
  /** Sentinel for a lease that did not exist at some point after the request. */
  public static final TimeLeft NO_LEASE = new TimeLeft(-1, 0);
}
