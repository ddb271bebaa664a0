package io.leasehold.raft.member;

import io.leasehold.net.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Holds what the member at the other end of a call declares about itself and about this member.
 *
 * @param identity that of its data directory
 * @param peerUrl its own peer URL; null if it declares none
 * @param called the Raft address of the intended recipient of a call; null in a response
 * @param version the highest cluster version that it supports
 * @param addedId the ID assigned when it was added; 0 for an initial member
 */
public record Peer(
    String name,
    String identity,
    int electionTimeoutMillis,
    @Nullable String peerUrl,
    @Nullable String called,
    int version,
    long addedId,
    View view) {

  /** Returns false if the call was meant for another member than the one with this Raft address. */
  boolean addresses(PeerAddress member) {
    return called == null || called.equals(member.toString());
  }

  /**
   * Returns why a member stops whose name this peer's incarnation has given to another directory.
   */
  public String supersedes(String ownName) {
    return String.format(
        "belongs to another incarnation than member %s at %s, whose cluster has a leader and knows %s with another data directory; check --data-dir and the peers' addresses. If that cluster is the right one, move this directory aside, keep it, and start the member once with --replace-member",
        name, PeerAddress.shown(peerUrl), ownName);
  }

  /**
   * The part of a declaration that changes while a member runs.
   *
   * @param lastLogIndex distinguishes a member that lost its data from one that is ahead
   * @param incarnation the ID of the sender's incarnation; 0 while it knows none
   * @param recordedIdentity the identity that the sender has on record for the recipient; empty for
   *     none
   * @param durableIndex how long the sender has known the recipient's synced log to be
   * @param durableIdentity the data directory that had that log
   * @param recipient a hash of the cluster's token and the recipient's name; empty if unknown
   */
  public record View(
      long lastLogIndex,
      long incarnation,
      boolean hasLeader,
      String recordedIdentity,
      long durableIndex,
      String durableIdentity,
      String recipient) {}
}
