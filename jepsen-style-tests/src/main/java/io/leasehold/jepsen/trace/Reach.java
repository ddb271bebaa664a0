package io.leasehold.jepsen.trace;

import java.util.List;

/** Classifies a fault by what the cluster must still do while it lasts. */
public enum Reach {
  /** The leader stays, and serves. */
  HARMLESS,

  /** The leader stays, and renews the leases without a checkpoint. */
  NO_WRITES,

  /** The leader may change if it is hit, but no client that renews in time loses its lease. */
  FAILOVER,

  /** No majority is left. */
  OUTAGE,

  /** Only safety is promised. */
  UNBOUNDED;

  public boolean keepsLeases() {
    return this != OUTAGE && this != UNBOUNDED;
  }

  /** Returns whether the leader has no need to give way. */
  public <M> boolean spares(M leader, List<? extends M> hit) {
    return this == FAILOVER ? hit.size() == 1 && !hit.contains(leader) : keepsLeases();
  }
}
