package io.leasehold.raft.member;

import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a membership change would leave fewer responsive members than the new quorum
 * needs. Holds point-in-time values.
 *
 * @param members the cluster's members
 * @param answering the names of the voters that responded to the leader recently
 */
record QuorumCheck(List<Membership> members, Collection<String> answering) {

  /** Returns why a change must not be made, in one line for the operator; null if it may be. */
  @Nullable String objection(MemberChange change) {
    List<String> voters = new ArrayList<>();
    for (Membership member : members) {
      if (member.role() == Role.VOTER) {
        voters.add(member.name());
      }
    }
    if (change instanceof MemberChange.Add add && !add.isLearner()) {
      return add.replacedId() == 0 ? ofAdding(voters) : ofReplacing(voters, add.replacedId());
    } else if (change instanceof MemberChange.Promote) {
      // The learner counts as responsive, since it has caught up.
      return objection("one more vote", voters.size() + 1, answering(voters) + 1, voters);
    } else if (change instanceof MemberChange.Remove remove && voters.remove(name(remove.id()))) {
      return objection("without " + name(remove.id()), voters.size(), answering(voters), voters);
    }
    return null;
  }

  /** A mistyped member would never respond, so a new member counts as unresponsive. */
  private @Nullable String ofAdding(List<String> voters) {
    // A single-member cluster has no other way to grow.
    return voters.size() == 1
        ? null
        : objection("with one more member", voters.size() + 1, answering(voters), voters);
  }

  private @Nullable String ofReplacing(List<String> voters, long replacedId) {
    int size = voters.size();
    boolean unused = voters.remove(name(replacedId));
    return objection(
        "with another member in place of " + name(replacedId), size, answering(voters) + 1, voters);
  }

  /**
   * @param left how many voters would answer
   */
  private @Nullable String objection(String when, int size, int left, List<String> voters) {
    int quorum = size / 2 + 1;
    if (left >= quorum) {
      return null;
    }
    List<String> silent = voters.stream().filter(name -> !answering.contains(name)).toList();
    return when
        + ", "
        + quorum
        + " of "
        + size
        + " voters must answer, and "
        + String.join(", ", silent)
        + (silent.size() == 1 ? " does not" : " do not");
  }

  private int answering(List<String> voters) {
    return (int) voters.stream().filter(answering::contains).count();
  }

  private String name(long memberId) {
    for (Membership member : members) {
      if (member.id() == memberId) {
        return member.name();
      }
    }
    return "";
  }
}
