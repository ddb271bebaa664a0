package io.leasehold.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Grants, renews and ends leases.
 *
 * <p>Most requests have an asynchronous and a blocking form. On failure, the future completes with
 * a {@link LeaseholdException} and the blocking form throws it.
 *
 * <p>Only the client implements this: methods will be added.
 */
public interface Leases {
  /** Grants a lease without blocking; see {@link #grant(Duration)}. */
  CompletableFuture<GrantedLease> grantAsync(Duration ttl);

  /**
   * Grants a lease. The TTL is rounded up to seconds and raised to the cluster's minimum. The
   * client retries until the request timeout; a lease whose response was lost simply expires.
   *
   * <p>The lease is not renewed automatically. Pass it to {@link #keepAlive(GrantedLease,
   * LeaseListener)}, or use {@link LeaseClient#openSession(Duration)}, which does both.
   */
  GrantedLease grant(Duration ttl);

  /**
   * Grants a lease like {@link #grant(Duration)}, but may use the cluster's small reserve beyond
   * its memory limit for leases. Use it only to finish work under a lock that is already held, for
   * example to record that a job has run.
   */
  GrantedLease grantFromReserve(Duration ttl);

  /**
   * Grants a lease with an ID of the caller's choice, not 0. Rejected if the ID is in use; retried
   * only while no member can have received the request.
   */
  CompletableFuture<GrantedLease> grantAsync(Duration ttl, long id);

  /**
   * Grants a lease with the given ID. This is the blocking form of {@link #grantAsync(Duration,
   * long)}.
   */
  GrantedLease grant(Duration ttl, long id);

  /**
   * Revokes a lease and deletes its keys. Retried until the lease is known to be gone; fails with a
   * {@link LeaseNotFoundException} if it was already gone.
   */
  CompletableFuture<Void> revokeAsync(long id);

  /**
   * Revokes a lease, deletes its keys, and waits until they are gone.
   *
   * @throws LeaseNotFoundException if the lease had already ended
   */
  void revoke(long id);

  /**
   * Queries a lease's remaining time and, optionally, its keys; empty if the lease does not exist.
   */
  CompletableFuture<Optional<LeaseStatus>> timeToLiveAsync(long id, boolean withKeys);

  /**
   * Returns a lease's remaining time and, optionally, its keys; empty if the lease does not exist.
   */
  Optional<LeaseStatus> timeToLive(long id, boolean withKeys);

  /** Lists the IDs of all leases. */
  CompletableFuture<List<Long>> listAsync();

  /** Lists the IDs of all leases and waits for them. */
  List<Long> list();

  /** Renews a lease once; fails with a {@link LeaseNotFoundException} if it is gone. */
  CompletableFuture<GrantedLease> keepAliveOnceAsync(long id);

  /**
   * Renews a lease once and waits for the response.
   *
   * @throws LeaseNotFoundException if the lease has ended
   */
  GrantedLease keepAliveOnce(long id);

  /**
   * Renews a newly granted or renewed lease in the background until the result is closed. Closing
   * the result does not revoke the lease.
   */
  KeptLease keepAlive(GrantedLease lease, LeaseListener listener);

  /**
   * Keeps a lease alive, given only its ID. It counts as {@link LeaseState#AT_RISK}, with no time
   * remaining, until its first renewal is answered.
   */
  KeptLease keepAlive(long id, LeaseListener listener);
}
