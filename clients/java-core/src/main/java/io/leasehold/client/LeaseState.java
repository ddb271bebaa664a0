package io.leasehold.client;

/** Describes the state of a lease as known to the client that keeps it alive. */
public enum LeaseState {
  /** The lease is valid and not close to expiry. */
  ALIVE,

  /**
   * The cluster still holds the lease, but renewals have not been answered for two thirds of its
   * TTL. Stop work that depends on it.
   */
  AT_RISK,

  /** The lease has ended in the cluster, or may have. This state is final. */
  LOST
}
