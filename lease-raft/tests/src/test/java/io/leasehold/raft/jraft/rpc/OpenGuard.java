package io.leasehold.raft.jraft.rpc;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.member.PeerGuard;
import io.leasehold.raft.proto.v1.RaftFrame;

/** Admits every member, and knows nothing of any. */
public class OpenGuard implements PeerGuard {
  @Override
  public Peer.View viewFor(PeerAddress peer) {
    return new Peer.View(0, 0, false, "", 0, "", "");
  }

  @Override
  public PeerAddress raftAddressOf(Peer peer) {
    return null;
  }

  @Override
  public String otherIncarnation(Peer peer) {
    return null;
  }

  @Override
  public String objection(Peer peer) {
    return null;
  }

  @Override
  public RaftFrame.Builder stamp(RaftFrame.Builder frame) {
    return frame;
  }

  @Override
  public boolean accepts(PeerAddress sender, RaftFrame frame) {
    return frame.getHistory() == 0;
  }

  @Override
  public boolean yieldsToOtherCluster(Peer peer) {
    return false;
  }
}
