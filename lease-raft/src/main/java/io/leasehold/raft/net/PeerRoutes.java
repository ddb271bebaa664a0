package io.leasehold.raft.net;

import io.leasehold.net.PeerAddress;

/**
 * Maps a member's Raft address to the network address to connect to. Raft identifies each member by
 * its address when the cluster was formed. Routes map that to its current peer port, possibly
 * through a tunnel or relay. Any thread.
 */
@FunctionalInterface
public interface PeerRoutes {
  /** Connects directly to the given address. */
  PeerRoutes DIRECT = peer -> peer;

  /** Returns where to connect to in order to reach the member with this address. */
  PeerAddress toward(PeerAddress peer);

  /**
   * Records that the address from {@link #toward} did not reach the member, so the next call
   * returns another address if there is one.
   */
  default void notReached(PeerAddress peer, PeerAddress tried) {}
}
