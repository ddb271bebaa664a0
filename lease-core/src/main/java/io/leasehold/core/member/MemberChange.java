package io.leasehold.core.member;

import java.util.List;

/**
 * Describes a replicated membership change, such as adding, promoting, updating or removing a
 * member.
 *
 * <p>It states what Raft's configuration is to become. The leader changes that configuration
 * afterwards, one step at a time, and records completion with {@link Joined} or {@link Left}; a new
 * leader resumes from the recorded state.
 */
public sealed interface MemberChange {

  /** Names each record of this interface. */
  enum Type {
    BOOTSTRAP,
    ADD,
    PROMOTE,
    UPDATE,
    REMOVE,
    JOINED,
    LEFT
  }

  /**
   * Returns the type of this change. Dispatch on it with a switch expression without a default, so
   * that a forgotten case does not compile.
   */
  Type type();

  /** Records the initial members. Does nothing if any members are already recorded. */
  record Bootstrap(List<Membership> members) implements MemberChange {
    public Bootstrap {
      members = List.copyOf(members);
      if (members.isEmpty()) {
        throw new IllegalArgumentException("a cluster is formed of members");
      }
    }

    @Override
    public Type type() {
      return Type.BOOTSTRAP;
    }
  }

  /**
   * Adds a member. Repeating it changes nothing.
   *
   * @param id random, so that no two members ever share an ID
   * @param isLearner whether the member stays without a vote until it is promoted
   * @param replacedId a voter that loses its vote in the step in which this member gets one; 0 for
   *     none
   */
  record Add(long id, String raftAddress, String peerUrl, boolean isLearner, long replacedId)
      implements MemberChange {
    public Add {
      if (id == 0 || raftAddress.isEmpty() || peerUrl.isEmpty()) {
        throw new IllegalArgumentException("a member has an ID and addresses");
      }
      if (isLearner && replacedId != 0) {
        throw new IllegalArgumentException("a learner cannot replace a voter");
      }
    }

    @Override
    public Type type() {
      return Type.ADD;
    }
  }

  /** Promotes a learner to voter as soon as its log has caught up. */
  record Promote(long id) implements MemberChange {
    @Override
    public Type type() {
      return Type.PROMOTE;
    }
  }

  /** Records where the other members reach a member. */
  record Update(long id, String peerUrl) implements MemberChange {
    @Override
    public Type type() {
      return Type.UPDATE;
    }
  }

  /** Removes a member from the cluster. */
  record Remove(long id) implements MemberChange {
    @Override
    public Type type() {
      return Type.REMOVE;
    }
  }

  /** Records that a member votes, and that the one which it replaces does not any more. */
  record Joined(long id) implements MemberChange {
    @Override
    public Type type() {
      return Type.JOINED;
    }
  }

  /** Records that Raft's configuration holds a removed member no longer. */
  record Left(long id) implements MemberChange {
    @Override
    public Type type() {
      return Type.LEFT;
    }
  }
}
