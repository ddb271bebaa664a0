package io.leasehold.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumCheckTest {
  private static final MemberChange ADD = new MemberChange.Add(9, "n:1", "http://n:1", false, 0);
  private static final MemberChange ADD_LEARNER =
      new MemberChange.Add(9, "n:1", "http://n:1", true, 0);

  private static String objection(MemberChange change, int voters, String... answering) {
    List<Membership> members = new ArrayList<>();
    for (int i = 1; i <= voters; i++) {
      members.add(Membership.ofInitialMember(i, "n" + i, "n" + i + ":1", ""));
    }
    return new QuorumCheck(members, List.of(answering)).objection(change);
  }

  private static MemberChange replace(long id) {
    return new MemberChange.Add(9, "n:1", "http://n:1", false, id);
  }

  @Test
  void healthyClustersMayChange() {
    assertThat(objection(ADD, 1, "n1")).isNull();
    assertThat(objection(ADD, 2, "n1", "n2")).isNull();
    assertThat(objection(ADD, 3, "n1", "n2", "n3")).isNull();
    assertThat(objection(new MemberChange.Remove(2), 3, "n1", "n2", "n3")).isNull();
    assertThat(objection(replace(1), 1, "n1")).isNull();
  }

  @Test
  void memberThatDoesNotAnswerMayBeRemovedOrReplaced() {
    assertThat(objection(new MemberChange.Remove(3), 3, "n1", "n2")).isNull();
    assertThat(objection(replace(3), 3, "n1", "n2")).isNull();
    assertThat(objection(ADD_LEARNER, 3, "n1", "n2")).isNull();
  }

  @Test
  void changesThatAreImpossibleAnywayAreNotBlamedOnTheQuorum() {
    assertThat(objection(new MemberChange.Remove(1), 1, "n1")).isNull();
    assertThat(objection(replace(7), 3, "n1")).isNull();
  }

  @Test
  void changeThatWouldLoseQuorumIsRejectedAndNamesTheMissingMembers() {
    assertThat(objection(ADD, 3, "n1", "n2"))
        .isEqualTo("with one more member, quorum would be 3 of 4 voters, but n3 is not responding");
    assertThat(objection(new MemberChange.Remove(2), 3, "n1", "n2"))
        .isEqualTo("without n2, quorum would be 2 of 2 voters, but n3 is not responding");
    assertThat(objection(new MemberChange.Remove(1), 2, "n1"))
        .isEqualTo("without n1, the only voter would be n2, which is not responding");
    assertThat(objection(new MemberChange.Remove(1), 5, "n1", "n2", "n3"))
        .isEqualTo("without n1, quorum would be 3 of 4 voters, but n4 and n5 are not responding");
  }
}
