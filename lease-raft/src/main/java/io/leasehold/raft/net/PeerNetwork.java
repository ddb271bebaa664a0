package io.leasehold.raft.net;

import io.grpc.Channel;

/** Connects services other than Raft to the peer ports of other members. Any thread. */
public interface PeerNetwork {
  /**
   * Returns a connection to the named member, shared by all callers; it connects when first used
   * and again after it broke. Calls to a member that is unknown here fail as unavailable.
   */
  Channel channel(String memberName);
}
