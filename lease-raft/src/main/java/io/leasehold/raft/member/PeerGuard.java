package io.leasehold.raft.member;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.RaftFrame;
import org.jspecify.annotations.Nullable;

/**
 * Decides with which members this one exchanges messages. Both ends of a call ask their guard. Any
 * thread; no method blocks or waits for a lock of JRaft.
 */
public interface PeerGuard {
  /**
   * Returns what this member declares to another.
   *
   * @param peer its Raft address; null if that is not known
   */
  Peer.View viewFor(@Nullable PeerAddress peer);

  /** Returns the Raft address of a member; null if it cannot have one in this cluster. */
  @Nullable PeerAddress raftAddressOf(Peer peer);

  /** Returns why a member belongs to another incarnation; null if it may belong to this one. */
  @CanIgnoreReturnValue
  @Nullable String otherIncarnation(Peer peer);

  /** Notes a call from a member with another cluster ID; returns whether this one stops for it. */
  @CanIgnoreReturnValue
  boolean yieldsToOtherCluster(Peer peer);

  /** Returns why no Raft message and no request may pass to or from a member; null if they may. */
  @Nullable String objection(Peer peer);

  /** Adds this member's incarnation and the state of its disk to a frame. */
  RaftFrame.Builder stamp(RaftFrame.Builder frame);

  /**
   * Returns whether a frame may be handled, and records its durable index. A link must not outlast
   * what was known when it was opened.
   */
  boolean accepts(@Nullable PeerAddress sender, RaftFrame frame);
}
