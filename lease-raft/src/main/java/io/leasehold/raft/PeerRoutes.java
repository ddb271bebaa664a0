package io.leasehold.raft;

/**
 * Finds the address to connect to for a member. Raft identifies each member by its address when the
 * cluster was formed. Routes map that to its current peer port, possibly through a tunnel or relay.
 * Any thread.
 */
@FunctionalInterface
public interface PeerRoutes {
  /** Straight to the address. */
  PeerRoutes DIRECT = peer -> peer;

  /** Returns where to connect to in order to reach the member with this address. */
  PeerAddress toward(PeerAddress peer);

  /**
   * Records that the address from {@link #toward} did not reach the member, so the next call
   * returns another address if there is one.
   */
  default void notReached(PeerAddress peer, PeerAddress tried) {}
}
