package io.leasehold.client;

/**
 * Lists the reasons why a lease can be lost.
 *
 * <p>More reasons will be added: handle unknown ones in a default branch.
 */
public enum LossReason {
  /**
   * The lease expired without a renewal: this process was paused for that long, or the lease was
   * already about to expire.
   */
  EXPIRED,

  /**
   * Another client revoked the lease or deleted the lock's key, or the holder missed the deadline
   * of a hand-over.
   */
  REVOKED,

  /** Renewals were tried, and none was answered in time. The cluster may still hold the lease. */
  UNREACHABLE,

  /** It is no longer renewed, because its holder or the client was closed. */
  CLOSED,

  /** The cluster was restored from a backup or recreated, and no longer has the lease or lock. */
  HISTORY_CHANGED
}
