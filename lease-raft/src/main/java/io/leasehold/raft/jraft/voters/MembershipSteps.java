package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.jraft.node.RaftSettings;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next Raft configuration change, such as adding or promoting a learner, needed to
 * match the member list in the replicated state. Holds point-in-time values; used by one thread.
 *
 * @param members the cluster's members
 * @param voters the voters in Raft's configuration
 * @param learners the learners in Raft's configuration
 * @param answering the voters that responded to the leader recently
 * @param level the learners that have caught up with the leader
 * @param own the leader
 */
public record MembershipSteps(
    List<Membership> members,
    Collection<PeerId> voters,
    Collection<PeerId> learners,
    Collection<PeerId> answering,
    Collection<PeerId> level,
    PeerId own) {

  /** One step of a membership change. */
  sealed interface Step {
    /** Adds a member as a learner. */
    record AddLearner(Membership member, PeerId peer) implements Step {}

    /** Removes a learner, which stops receiving the log. */
    record RemoveLearner(Membership member, PeerId peer) implements Step {}

    /**
     * Promotes a learner to voter.
     *
     * @param replaced loses its vote in the same change; null for none
     */
    record Promote(Membership member, PeerId peer, @Nullable PeerId replaced) implements Step {}

    /** Removes a voter. */
    record RemoveVoter(Membership member, PeerId peer) implements Step {}

    /** Transfers leadership, because this member is about to lose its vote. */
    record TransferLeadership(Membership member) implements Step {}

    /** Records in the replicated state that Raft's configuration has changed. */
    record Propose(MemberChange change) implements Step {}
  }

  /** Returns the next step; null when there is none, or none is possible yet. */
  @Nullable Step next() {
    for (Membership member : members) {
      Step step = step(member);
      if (step != null) {
        return step;
      }
    }
    return null;
  }

  private @Nullable Step step(Membership member) {
    PeerId peer = peer(member);
    return switch (member.role()) {
      case LEAVING -> remove(member, peer);
      case JOINING -> join(member, peer);
      case LEARNER -> isConfigured(peer) ? null : new Step.AddLearner(member, peer);
      // A voter that has lost its data is removed and added again at its own request.
      case VOTER, REMOVED -> null;
    };
  }

  private Step remove(Membership member, PeerId peer) {
    if (learners.contains(peer)) {
      return new Step.RemoveLearner(member, peer);
    }
    if (!voters.contains(peer)) {
      return new Step.Propose(new MemberChange.Left(member.id()));
    }
    return peer.equals(own)
        ? new Step.TransferLeadership(member)
        : new Step.RemoveVoter(member, peer);
  }

  private @Nullable Step join(Membership member, PeerId peer) {
    Membership former = replaced(member);
    if (voters.contains(peer)) {
      return former == null
          ? new Step.Propose(new MemberChange.Joined(member.id()))
          : remove(former, peer(former));
    }
    if (!learners.contains(peer)) {
      return new Step.AddLearner(member, peer);
    }
    // The only voter has no successor yet, so it keeps its vote until the new member has one.
    PeerId replaced = former == null || voters.size() == 1 ? null : peer(former);
    if (!level.contains(peer) || !leavesQuorum(replaced)) {
      return null;
    }
    return own.equals(replaced)
        ? new Step.TransferLeadership(member)
        : new Step.Promote(member, peer, replaced);
  }

  /** Returns the voter that a member replaces; null for none, or if it is no longer a voter. */
  private @Nullable Membership replaced(Membership member) {
    for (Membership other : members) {
      if (other.id() == member.replacedId() && other.isPresent()) {
        return voters.contains(peer(other)) ? other : null;
      }
    }
    return null;
  }

  /** Returns whether a quorum responds after promoting a learner, which counts as responsive. */
  private boolean leavesQuorum(@Nullable PeerId replaced) {
    long left = answering.stream().filter(peer -> !peer.equals(replaced)).count();
    int size = voters.size() + (replaced == null ? 1 : 0);
    return left + 1 >= size / 2 + 1;
  }

  private boolean isConfigured(PeerId peer) {
    return voters.contains(peer) || learners.contains(peer);
  }

  public static PeerId peer(Membership member) {
    return RaftSettings.peer(PeerAddress.parse(member.raftAddress()));
  }
}
