package io.leasehold.raft.net;

import io.leasehold.net.PeerAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the observer of the Raft messages that are exchanged with a member. Any thread. */
public record PeerTraffic(Function<PeerAddress, PeerObserver> observers) {
  public static final PeerTraffic UNOBSERVED = new PeerTraffic(peer -> PeerObserver.NONE);

  /**
   * Returns the observer of the traffic with a member.
   *
   * @param peer its Raft address; null if that is not known
   */
  public PeerObserver with(@Nullable PeerAddress peer) {
    return peer == null ? PeerObserver.NONE : observers.apply(peer);
  }
}
