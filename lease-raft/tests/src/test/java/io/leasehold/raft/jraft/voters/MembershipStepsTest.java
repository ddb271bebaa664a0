package io.leasehold.raft.jraft.voters;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import io.leasehold.raft.jraft.voters.MembershipSteps.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipStepsTest {
  private static final PeerId A = new PeerId("a", 1);
  private static final PeerId B = new PeerId("b", 1);
  private static final PeerId C = new PeerId("c", 1);
  private static final PeerId N = new PeerId("n", 1);
  private static final List<PeerId> VOTERS = List.of(A, B, C);
  private static final List<PeerId> NO_RESPONSE = List.of();

  private static Membership member(PeerId peer, Role role, long replacedId) {
    return new Membership(id(peer), peer.getIp(), peer.toString(), "", role, replacedId);
  }

  private static long id(PeerId peer) {
    return peer.getIp().charAt(0);
  }

  private static List<Membership> with(Membership... others) {
    return List.of(others);
  }

  private static Step next(
      List<Membership> members, List<PeerId> voters, List<PeerId> learners, List<PeerId> level) {
    return new MembershipSteps(members, voters, learners, voters, level, A).next();
  }

  @Test
  void noStepIsNeededWhenTheConfigurationMatches() {
    List<Membership> members =
        with(member(A, Role.VOTER, 0), member(B, Role.VOTER, 0), member(N, Role.REMOVED, 0));
    assertThat(next(members, List.of(A), NO_RESPONSE, NO_RESPONSE)).isNull();
  }

  @Test
  void joiningMemberBecomesLearnerThenVoterThenIsRecorded() {
    Membership joining = member(N, Role.JOINING, 0);
    assertThat(next(with(joining), VOTERS, NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.AddLearner(joining, N));
    assertThat(next(with(joining), VOTERS, List.of(N), NO_RESPONSE)).isNull();
    assertThat(next(with(joining), VOTERS, List.of(N), List.of(N)))
        .isEqualTo(new Step.Promote(joining, N, null));
    assertThat(next(with(joining), List.of(A, B, C, N), NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.Propose(new MemberChange.Joined(id(N))));
  }

  @Test
  void memberThatIsReplacedLosesItsVoteInTheSameStep() {
    Membership replaced = member(B, Role.VOTER, 0);
    Membership joining = member(N, Role.JOINING, id(B));
    assertThat(next(with(replaced, joining), VOTERS, List.of(N), List.of(N)))
        .isEqualTo(new Step.Promote(joining, N, B));
    Membership leader = member(A, Role.VOTER, 0);
    Membership forLeader = member(N, Role.JOINING, id(A));
    assertThat(next(with(leader, forLeader), VOTERS, List.of(N), List.of(N)))
        .isEqualTo(new Step.TransferLeadership(forLeader));
  }

  @Test
  void noVoteIsGivenThatCostsTheQuorum() {
    Membership joining = member(N, Role.JOINING, 0);
    MembershipSteps steps =
        new MembershipSteps(
            with(joining),
            List.of(A, B, C, new PeerId("d", 1)),
            List.of(N),
            List.of(A),
            List.of(N),
            A);
    assertThat(steps.next()).isNull();
  }

  @Test
  void learnerStaysALearner() {
    Membership learner = member(N, Role.LEARNER, 0);
    assertThat(next(with(learner), VOTERS, NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.AddLearner(learner, N));
    assertThat(next(with(learner), VOTERS, List.of(N), List.of(N))).isNull();
  }

  @Test
  void leavingMemberIsRemovedFromRaftThenRecordedAsLeft() {
    Membership leaving = member(C, Role.LEAVING, 0);
    assertThat(next(with(leaving), VOTERS, NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.RemoveVoter(leaving, C));
    assertThat(next(with(leaving), List.of(A, B), List.of(C), NO_RESPONSE))
        .isEqualTo(new Step.RemoveLearner(leaving, C));
    assertThat(next(with(leaving), List.of(A, B), NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.Propose(new MemberChange.Left(id(C))));
    Membership own = member(A, Role.LEAVING, 0);
    assertThat(next(with(own), VOTERS, NO_RESPONSE, NO_RESPONSE))
        .isEqualTo(new Step.TransferLeadership(own));
  }
}
