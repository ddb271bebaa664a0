package io.leasehold.client;

/** Describes the state of a lease as known to the client that keeps it alive. */
public enum LeaseState {
  /** The lease is valid and not close to expiry. */
  ALIVE,

  /**
   * No renewal has succeeded for two thirds of the TTL: about 20 seconds, with a TTL of 30. The
   * lease is still valid and may recover, but work that depends on it should stop now.
   */
  AT_RISK,

  /** The lease has ended in the cluster, or may have. This state is final. */
  LOST
}
