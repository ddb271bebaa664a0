package io.leasehold.core.command;

/** Distinguishes leases that a client revoked from those that expired. */
public enum RevokeCause {
  /** A client revoked the lease. */
  REQUESTED,
  /** The lessor expired the lease because it was not renewed. */
  EXPIRED
}
