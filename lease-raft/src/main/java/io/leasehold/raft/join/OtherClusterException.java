package io.leasehold.raft.join;

import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.MemberIdentity;

/**
 * Signals that a joining member's settings yield a different cluster ID than the running cluster
 * has, so startup must be retried with the cluster's.
 */
public final class OtherClusterException extends RaftStartException {
  private static final long serialVersionUID = 1;

  private final transient MemberIdentity identity;

  OtherClusterException(String message, MemberIdentity identity) {
    super(message);
    this.identity = identity;
  }

  /** Returns the identity of this member within the cluster that it belongs to. */
  public MemberIdentity identity() {
    return identity;
  }
}
