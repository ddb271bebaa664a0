package io.leasehold.raft.directory;

import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import java.util.List;

/**
 * Identifies this member within its cluster, by name, ID and Raft address. Fixed at its first
 * start.
 *
 * @param addedId the ID that the cluster gave the member when it was added; 0 for an initial
 *     member, whose ID follows from the cluster's identity
 * @param members the cluster's members when this member first asked; empty if it never did
 */
public record MemberIdentity(
    ClusterIdentity cluster, String name, long addedId, List<Membership> members) {

  public MemberIdentity {
    members = List.copyOf(members);
  }

  /** Returns the identity of an initial member. */
  public static MemberIdentity ofInitialMember(ClusterIdentity cluster, String name) {
    return new MemberIdentity(cluster, name, 0, List.of());
  }

  /** Returns the ID under which clients know the member; never 0. */
  public long id() {
    return addedId == 0 ? cluster.memberId(name) : addedId;
  }

  /** Returns whether the member was added after the cluster was formed. */
  public boolean isAdded() {
    return addedId != 0;
  }

  /**
   * Returns the name under which Raft knows the member, in the form of an address.
   *
   * @throws IllegalStateException if the member neither formed the cluster nor was added to it
   */
  public PeerAddress raftAddress() {
    PeerAddress address =
        isAdded() ? ClusterIdentity.raftAddressOf(addedId) : cluster.raftAddresses().get(name);
    if (address == null) {
      throw new IllegalStateException("no member of the cluster is named " + name);
    }
    return address;
  }
}
