package io.leasehold.raft;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.member.MemberChange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the members of the cluster, and adds, removes or replaces them. Any thread; nothing blocks.
 */
public interface ClusterMembers {
  /** Returns the members as applied here, in order of IDs. */
  List<Member> list();

  /**
   * Returns a change that adds a member, under an ID that no member has had.
   *
   * @param isLearner whether it stays without a vote until it is promoted
   * @param replacedId the voter that it replaces; 0 for none
   */
  MemberChange.Add adding(String peerUrl, boolean isLearner, long replacedId);

  /**
   * Makes a change through the leader, and responds once it is complete and applied here. An added
   * or replacing member is only recorded at that point: it joins once it has started and caught up.
   *
   * @param client the client whose permissions are checked
   * @param isForced makes the change even if too few responsive members remain
   */
  void change(
      MemberChange change, ClientIdentity client, boolean isForced, Consumer<ChangeResult> done);

  /**
   * Describes a member as clients see it.
   *
   * @param name empty until it has started for the first time
   * @param peerUrl where the other members reach it
   * @param clientUrls where clients reach it; none until it has started for the first time
   * @param isLearner whether it has no vote
   * @param replacedId the voter that it has replaced or will replace; 0 for none
   */
  record Member(
      long id,
      String name,
      String peerUrl,
      List<String> clientUrls,
      boolean isLearner,
      long replacedId) {
    public Member {
      clientUrls = List.copyOf(clientUrls);
    }
  }

  /**
   * The result of a change.
   *
   * @param detail one line for the operator; empty if there is nothing to say
   * @param memberId the member that was changed; 0 if none was
   */
  record ChangeResult(Answer answer, String detail, long memberId) {}

  /** Whether a change was made, and if not, why. */
  enum Answer {
    DONE,
    /** There is no such member. */
    NOT_FOUND,
    /** Another member has the peer URL. */
    URL_TAKEN,
    /** The member votes already. */
    NOT_A_LEARNER,
    /** The learner has not caught up with the leader's log. */
    NOT_LEVEL,
    /** Too few responsive members would remain. */
    UNHEALTHY,
    NO_RIGHT,
    /** Refused for the reason given in the detail. */
    REFUSED,
    /** The change may still be made. */
    TIMED_OUT
  }
}
