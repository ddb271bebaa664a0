package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.MemberRefusal;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the state machine adds, promotes, replaces and removes members. */
class MemberTableTest {
  private static final long A = 1;
  private static final long B = 2;
  private static final long NEW = 9;

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine = machine(store);

  @BeforeEach
  void formCluster() {
    change(new MemberChange.Bootstrap(List.of(initialMember(A, "a"), initialMember(B, "b"))));
    register("a", "id-a", 0);
    register("b", "id-b", 0);
  }

  private static Membership initialMember(long id, String name) {
    return Membership.ofInitialMember(id, name, name + ":2380", url(name));
  }

  private static String url(String host) {
    return "http://" + host + ":2380";
  }

  private static LeaseStateMachine machine(MemoryStore store) {
    return new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
  }

  private Outcome change(MemberChange change) {
    return machine.apply(1, new Command.ChangeMembers(change));
  }

  private Outcome register(String name, String identity, long memberId) {
    return machine.apply(
        1,
        new Command.RegisterMember(
            name, identity, List.of("http://" + name + ":2379"), url(name), false, memberId));
  }

  private Outcome add(long id, String host, long replacedId) {
    return change(new MemberChange.Add(id, id + ".member:1", url(host), false, replacedId));
  }

  private Role role(long id) {
    return machine.memberships().stream()
        .filter(member -> member.id() == id)
        .map(Membership::role)
        .findFirst()
        .orElseThrow();
  }

  private static Outcome refused(MemberRefusal why, long id) {
    return new Outcome.MemberRefused(why, id);
  }

  @Test
  void initialMembersAreRecordedOnce() {
    change(new MemberChange.Bootstrap(List.of(initialMember(7, "c"))));
    assertThat(machine.memberships()).containsExactly(initialMember(A, "a"), initialMember(B, "b"));
  }

  @Test
  void addedMemberGetsItsNameWhenItFirstRegisters() {
    assertThat(add(NEW, "c", 0)).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(add(NEW, "c", 0)).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(machine.memberships().get(2).name()).isEmpty();
    assertThat(register("a", "id-c", NEW)).isEqualTo(refused(MemberRefusal.NAME_TAKEN, NEW));
    assertThat(register("c", "id-c", 0)).isEqualTo(refused(MemberRefusal.NOT_FOUND, 0));
    assertThat(register("c", "id-c", NEW)).isEqualTo(new Outcome.MemberRegistered("c"));
    assertThat(register("c", "id-c", 0)).isEqualTo(new Outcome.MemberRegistered("c"));
    assertThat(register("d", "id-c", NEW)).isEqualTo(refused(MemberRefusal.NAME_TAKEN, NEW));
    assertThat(role(NEW)).isEqualTo(Role.JOINING);
    change(new MemberChange.Joined(NEW));
    assertThat(role(NEW)).isEqualTo(Role.VOTER);
  }

  @Test
  void addressOfAnotherMemberIsRefused() {
    assertThat(add(NEW, "a", 0)).isEqualTo(refused(MemberRefusal.URL_TAKEN, A));
    assertThat(change(new MemberChange.Update(B, url("a"))))
        .isEqualTo(refused(MemberRefusal.URL_TAKEN, A));
    assertThat(change(new MemberChange.Update(B, url("moved"))))
        .isEqualTo(new Outcome.MemberChanged(B));
    assertThat(machine.member("b").peerUrl()).isEqualTo(url("moved"));
    assertThat(add(NEW, "b", 0)).isEqualTo(new Outcome.MemberChanged(NEW));
  }

  @Test
  void learnerStaysOneUntilItIsPromoted() {
    change(new MemberChange.Add(NEW, "9.member:1", url("c"), true, 0));
    change(new MemberChange.Joined(NEW));
    assertThat(role(NEW)).isEqualTo(Role.LEARNER);
    assertThat(change(new MemberChange.Promote(NEW))).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(role(NEW)).isEqualTo(Role.JOINING);
    assertThat(change(new MemberChange.Promote(A)))
        .isEqualTo(refused(MemberRefusal.NOT_A_LEARNER, A));
    assertThat(change(new MemberChange.Promote(77)))
        .isEqualTo(refused(MemberRefusal.NOT_FOUND, 77));
  }

  @Test
  void removedMemberFreesItsNameAndAddressButNotItsId() {
    machine.apply(1, new Command.SetAlarm(B, Alarm.NO_SPACE, true));
    change(new MemberChange.Remove(B));
    assertThat(role(B)).isEqualTo(Role.LEAVING);
    assertThat(machine.member("b")).isNotNull();
    change(new MemberChange.Left(B));
    assertThat(role(B)).isEqualTo(Role.REMOVED);
    assertThat(machine.member("b")).isNull();
    assertThat(machine.alarms()).isEmpty();
    assertThat(change(new MemberChange.Remove(B))).isEqualTo(refused(MemberRefusal.NOT_FOUND, B));
    assertThat(register("b", "id-b", 0)).isEqualTo(refused(MemberRefusal.NOT_FOUND, 0));
    // Its name and its address are free again, its ID is not.
    assertThat(add(B, "b", 0)).isEqualTo(refused(MemberRefusal.ID_TAKEN, B));
    assertThat(add(NEW, "b", 0)).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(register("b", "id-new", NEW)).isEqualTo(new Outcome.MemberRegistered("b"));
  }

  @Test
  void lastVoterCannotBeRemoved() {
    change(new MemberChange.Remove(B));
    assertThat(change(new MemberChange.Remove(A))).isEqualTo(refused(MemberRefusal.LAST_VOTER, A));
  }

  @Test
  void replacementTakesOverTheVoteAtomicallyAndIsIdempotent() {
    assertThat(add(NEW, "c", B)).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(add(10, "c", B)).isEqualTo(new Outcome.MemberChanged(NEW));
    assertThat(add(10, "d", B)).isEqualTo(refused(MemberRefusal.BEING_REPLACED, B));
    assertThat(add(10, "d", NEW)).isEqualTo(refused(MemberRefusal.NOT_A_VOTER, NEW));
    register("c", "id-c", NEW);
    assertThat(role(B)).isEqualTo(Role.VOTER);
    change(new MemberChange.Joined(NEW));
    assertThat(role(NEW)).isEqualTo(Role.VOTER);
    assertThat(role(B)).isEqualTo(Role.REMOVED);
    assertThat(add(11, "c", B)).isEqualTo(new Outcome.MemberChanged(NEW));
  }

  @Test
  void membersArePartOfTheStateAndItsHash() {
    add(NEW, "c", B);
    register("c", "id-c", NEW);
    change(new MemberChange.Joined(NEW));
    LeaseStateMachine other = machine(store.copy());
    other.reload();
    assertThat(other.memberships()).isEqualTo(machine.memberships());
    assertThat(other.members()).isEqualTo(machine.members());
    assertThat(other.stateHash()).isEqualTo(machine.stateHash());
    change(new MemberChange.Remove(A));
    assertThat(other.stateHash()).isNotEqualTo(machine.stateHash());
  }

  @Test
  void changesOfAnUnknownMemberAreRefused() {
    assertThat(
            List.of(
                change(new MemberChange.Promote(7)),
                change(new MemberChange.Update(7, url("c"))),
                change(new MemberChange.Joined(7)),
                add(NEW, "c", 7)))
        .containsOnly(refused(MemberRefusal.NOT_FOUND, 7));
  }

  @Test
  void additionThatDiffersIsNoRepetition() {
    add(NEW, "c", A);
    assertThat(add(NEW, "d", A)).isEqualTo(refused(MemberRefusal.ID_TAKEN, NEW));
    assertThat(add(10, "c", B)).isEqualTo(refused(MemberRefusal.URL_TAKEN, NEW));
  }

  @Test
  void memberThatNeverStartedCanBeMovedAndRemoved() {
    add(NEW, "c", 0);
    assertThat(machine.memberships().get(2).isLearner()).isTrue();
    MemberChange move = new MemberChange.Update(NEW, url("d"));
    assertThat(List.of(change(move), change(move))).containsOnly(new Outcome.MemberChanged(NEW));
    assertThat(machine.memberships().get(2).peerUrl()).isEqualTo(url("d"));
    change(new MemberChange.Remove(NEW));
    assertThat(change(new MemberChange.Promote(NEW)))
        .isEqualTo(refused(MemberRefusal.NOT_FOUND, NEW));
    change(new MemberChange.Left(NEW));
    assertThat(role(NEW)).isEqualTo(Role.REMOVED);
    assertThat(machine.members()).hasSize(2);
  }

  @Test
  void memberThatWasNotRemovedDoesNotLeave() {
    change(new MemberChange.Left(A));
    assertThat(role(A)).isEqualTo(Role.VOTER);
  }

  @Test
  void memberThatRegistersNoPeerUrlKeepsItsInitialOne() {
    machine.apply(1, new Command.RegisterMember("a", "id-a", List.of(), false));
    assertThat(add(NEW, "a", 0)).isEqualTo(refused(MemberRefusal.URL_TAKEN, A));
  }
}
