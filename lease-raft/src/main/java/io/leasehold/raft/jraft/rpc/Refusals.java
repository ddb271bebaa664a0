package io.leasehold.raft.jraft.rpc;

/** Decides which of a member's repeated refusals of a link is logged. Not thread-safe. */
final class Refusals {
  /**
   * A member that joins starts under the cluster ID that its own settings give, and refuses the
   * leader until it has learned the real one. It stops after 15 s if it cannot.
   */
  private static final long JOIN_NANOS = 20_000_000_000L;

  private String last = "";
  private long sinceNanos;
  private boolean isLogged;

  /** Returns true once for each reason, unless a correct join explains it. */
  boolean isWorthAWarning(String reason, long nowNanos) {
    if (!reason.equals(last)) {
      last = reason;
      sinceNanos = nowNanos;
      isLogged = false;
    }
    boolean mayBeJoining =
        reason.contains("--initial-cluster") && nowNanos - sinceNanos < JOIN_NANOS;
    if (isLogged || mayBeJoining) {
      return false;
    }
    isLogged = true;
    return true;
  }

  /** Call when the link is accepted. */
  void clear() {
    last = "";
  }
}
