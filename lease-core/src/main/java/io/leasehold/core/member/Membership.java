package io.leasehold.core.member;

/**
 * Describes a member's ID, addresses and role in the cluster.
 *
 * @param id under which clients know the member; never 0
 * @param name empty until the member has started for the first time
 * @param raftAddress the name under which Raft knows the member, in the form of an address; never
 *     changes
 * @param peerUrl where the other members reach it, unless it has registered another URL since
 * @param replacedId the voter that it has replaced or will replace; 0 for none
 */
public record Membership(
    long id, String name, String raftAddress, String peerUrl, Role role, long replacedId) {

  /** A member's current or target role. */
  public enum Role {
    /** Receives the log and has no vote. */
    LEARNER,
    /** A learner that becomes a voter as soon as its log has caught up. */
    JOINING,
    VOTER,
    /** Is being taken out of Raft's configuration. */
    LEAVING,
    /** Removed permanently: a member that is added again gets a new ID. */
    REMOVED
  }

  public Membership {
    if (id == 0) {
      throw new IllegalArgumentException("member ID 0 means no member");
    }
  }

  /** Returns the membership of a member that formed the cluster. */
  public static Membership ofInitialMember(
      long id, String name, String raftAddress, String peerUrl) {
    return new Membership(id, name, raftAddress, peerUrl, Role.VOTER, 0);
  }

  /** Returns whether the member belongs to the cluster, or is still being removed. */
  public boolean isPresent() {
    return role != Role.REMOVED;
  }

  /** Returns whether the member receives the log without a vote. */
  public boolean isLearner() {
    return role == Role.LEARNER || role == Role.JOINING;
  }

  public Membership withName(String newName) {
    return new Membership(id, newName, raftAddress, peerUrl, role, replacedId);
  }

  public Membership withPeerUrl(String newPeerUrl) {
    return new Membership(id, name, raftAddress, newPeerUrl, role, replacedId);
  }

  public Membership withRole(Role newRole) {
    return new Membership(id, name, raftAddress, peerUrl, newRole, replacedId);
  }

  /** Returns the tombstone of a removed member: its ID, so that it is still rejected. */
  public Membership removed() {
    return new Membership(id, "", raftAddress, "", Role.REMOVED, 0);
  }
}
