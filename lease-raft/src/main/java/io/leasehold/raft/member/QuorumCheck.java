package io.leasehold.raft.member;

import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import io.leasehold.core.text.Words;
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
    return switch (change.type()) {
      case ADD -> {
        MemberChange.Add add = (MemberChange.Add) change;
        if (add.isLearner()) {
          yield null;
        }
        yield add.replacedId() == 0 ? ofAdding(voters) : ofReplacing(voters, add.replacedId());
      }
      // The learner counts as responsive, since it has caught up.
      case PROMOTE ->
          objection("with one more voter", voters.size() + 1, answering(voters) + 1, voters);
      case REMOVE -> ofRemoving(voters, ((MemberChange.Remove) change).id());
      case BOOTSTRAP, UPDATE, JOINED, LEFT -> null;
    };
  }

  private @Nullable String ofRemoving(List<String> voters, long id) {
    // The last voter cannot be removed, however healthy it is; the member table reports that.
    return !voters.remove(name(id)) || voters.isEmpty()
        ? null
        : objection("without " + name(id), voters.size(), answering(voters), voters);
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
    if (!voters.remove(name(replacedId))) {
      return null;
    }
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
    if (size == 1) {
      return "%s, the only voter would be %s, which is not responding"
          .formatted(when, silent.get(0));
    }
    return "%s, quorum would be %s of %s voters, but %s %s not responding"
        .formatted(when, quorum, size, Words.list(silent), silent.size() == 1 ? "is" : "are");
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
