package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that lease and key events are recorded identically on all members. */
class RecordedEventsTest {
  private static final long NOON = 1_800_000_000_000L;
  private static final ClientIdentity WEB = new ClientIdentity("", "10.0.0.3:4711");
  private static final ClientIdentity ADMIN = new ClientIdentity("root", "10.0.0.9:99");
  private static final Description WEB_3 =
      new Description("web-3", new TreeMap<>(Map.of("host", "web-3.example", "process", "4711")));

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine = machine(store);
  private long index;

  @BeforeEach
  void begin() {
    apply(0, ClientIdentity.NONE, new Command.SetClusterVersion(ClusterVersion.EVENTS));
  }

  private static LeaseStateMachine machine(MemoryStore store) {
    LeaseStateMachine machine =
        new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
    machine.reload();
    return machine;
  }

  private void apply(long afterMillis, ClientIdentity client, Command command) {
    machine.apply(
        ++index,
        7,
        NOON + afterMillis,
        List.of(new LoggedCommand(RequestId.NONE, client, command)));
  }

  private static Command put(String key, String value, long leaseId) {
    return new Command.Transact(
        Transaction.of(
            new TxnOp.Put(
                ByteArray.utf8(key), ByteArray.utf8(value), leaseId, false, false, false)));
  }

  private static Command delete(String key) {
    return new Command.Transact(
        Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8(key)), false)));
  }

  private static Command expiry(long... leaseIds) {
    return new Command.Revoke(LeaseIds.of(leaseIds), RevokeCause.EXPIRED, 7);
  }

  /** Returns what the store has, in order. */
  private List<TimedEvent> kept() {
    List<TimedEvent> events = new ArrayList<>();
    store.forEachEvents((at, record) -> EventReader.read(at, record, events::add));
    return events;
  }

  private List<ClusterEvent> passing() {
    List<ClusterEvent> events = new ArrayList<>();
    EntryEvents last = machine.events();
    if (last != null) {
      EventReader.read(last.index(), last.passing(), timed -> events.add(timed.event()));
    }
    return events;
  }

  @Test
  void expiryIsRecordedWithHolderAndKeys() {
    apply(1, WEB, new Command.Grant(0xabc, 10_000, WEB_3));
    assertThat(passing())
        .containsExactly(
            new ClusterEvent.LeaseGranted(
                0xabc, 10_000, new Holder("", User.NO_ID, "10.0.0.3", WEB_3)));
    apply(2, WEB, put("locks/a/abc", "hello", 0xabc));
    Attachment key =
        new Attachment(ByteArray.utf8("locks/a/abc"), 2, NOON + 2, ByteArray.utf8("hello"));
    assertThat(passing())
        .containsExactly(
            new ClusterEvent.KeyAttached(
                0xabc, new Holder("", User.NO_ID, "10.0.0.3", WEB_3), key));

    apply(3, ClientIdentity.NONE, expiry(0xabc, 0xdef));

    assertThat(kept()).hasSize(1);
    TimedEvent end = kept().get(0);
    assertThat(end.timeMillis()).isEqualTo(NOON + 3);
    assertThat(end.position().index()).isEqualTo(index);
    assertThat(end.event())
        .isEqualTo(
            new ClusterEvent.LeaseEnded(
                0xabc,
                new Holder("", User.NO_ID, "10.0.0.3", WEB_3),
                EndCause.EXPIRED,
                ClientIdentity.NONE,
                List.of(key)));
  }

  @Test
  void revokeIsRecordedWithItsCaller() {
    apply(1, WEB, new Command.Grant(5, 10_000));
    apply(2, WEB, new Command.Grant(6, 10_000));
    apply(
        3, ADMIN, new Command.Revoke(LeaseIds.of(5, 6), RevokeCause.REQUESTED, Command.NOT_FENCED));
    assertThat(kept())
        .extracting(TimedEvent::event)
        .containsExactly(ended(5, EndCause.REVOKED, ADMIN), ended(6, EndCause.REVOKED, ADMIN));
    assertThat(kept()).extracting(event -> event.position().ordinal()).containsExactly(1, 2);
  }

  private static ClusterEvent ended(long leaseId, EndCause cause, ClientIdentity by) {
    Holder holder = new Holder("", User.NO_ID, "10.0.0.3", Description.NONE);
    return new ClusterEvent.LeaseEnded(leaseId, holder, cause, by, List.of());
  }

  @Test
  void detachingAKeyIsRecorded() {
    apply(1, WEB, new Command.Grant(5, 10_000));
    apply(2, WEB, put("a", "1", 5));
    apply(3, WEB, put("b", "2", 5));
    apply(4, WEB, put("b", "3", 5)); // still held
    apply(5, ADMIN, delete("a"));
    apply(6, ADMIN, put("b", "4", 0));
    Holder holder = new Holder("", User.NO_ID, "10.0.0.3", Description.NONE);
    assertThat(kept())
        .extracting(TimedEvent::event)
        .containsExactly(
            new ClusterEvent.KeyDetached(
                5,
                holder,
                new Attachment(ByteArray.utf8("a"), 2, NOON + 2, ByteArray.utf8("1")),
                EndCause.DELETED,
                ADMIN),
            new ClusterEvent.KeyDetached(
                5,
                holder,
                new Attachment(ByteArray.utf8("b"), 3, NOON + 3, ByteArray.utf8("2")),
                EndCause.OVERWRITTEN,
                ADMIN));
  }

  @Test
  void leaderChangesAndRegistrationsAreRecorded() {
    apply(1, ClientIdentity.NONE, new Command.NoOp("n2"));
    apply(
        2,
        ClientIdentity.NONE,
        new Command.RegisterMember("n3", "identity", List.of(), "http://n3:2380", false));
    apply(
        3,
        ClientIdentity.NONE,
        new Command.RegisterMember("n3", "identity", List.of(), "http://n3:2380", false));
    assertThat(kept())
        .extracting(TimedEvent::event)
        .containsExactly(
            new ClusterEvent.LeaderChanged(7, "n2"),
            new ClusterEvent.MemberRegistered("n3", "http://n3:2380"));
  }

  @Test
  void memberRemovalIsRecorded() {
    changeMembers(
        new MemberChange.Bootstrap(
            List.of(
                Membership.ofInitialMember(1, "n1", "n1:2380", "http://n1:2380"),
                Membership.ofInitialMember(2, "n2", "n2:2380", "http://n2:2380"))));
    apply(
        1,
        ClientIdentity.NONE,
        new Command.RegisterMember("n2", "identity", List.of(), "http://n2:2380", false));
    changeMembers(new MemberChange.Remove(2));
    changeMembers(new MemberChange.Left(2));
    assertThat(kept())
        .extracting(TimedEvent::event)
        .containsExactly(
            new ClusterEvent.MemberRegistered("n2", "http://n2:2380"),
            new ClusterEvent.MemberLeft("n2"));
  }

  private void changeMembers(MemberChange change) {
    apply(0, ClientIdentity.NONE, new Command.ChangeMembers(change));
  }

  @Test
  void restoreIsRecordedOnceAndEndsNoLease() {
    apply(1, WEB, new Command.Grant(5, 10_000, WEB_3));
    store.restored(new RestoreMarker(NOON - 1000, 0));
    machine.reload();
    apply(2, ClientIdentity.NONE, new Command.CompleteRestore(9_000));
    apply(3, ClientIdentity.NONE, new Command.CompleteRestore(99_000));
    assertThat(kept())
        .extracting(TimedEvent::event)
        .containsExactly(new ClusterEvent.StateRestored());
    assertThat(machine.leases().get(5)).isNotNull();
    assertThat(machine(store.copy()).stateHash()).isEqualTo(machine.stateHash());
  }

  /** The name is for people, the ID for rights. */
  @Test
  void recreatedUserDoesNotBecomeTheOwnerOfOldLeases() {
    ClientIdentity ann = new ClientIdentity("ann", "10.0.0.3:4711");
    apply(1, ADMIN, new Command.ChangeAuth(new AuthChange.AddUser("ann", "")));
    apply(2, ann, new Command.Grant(5, 10_000, WEB_3));
    long former = machine.leases().get(5).owner();
    assertThat(former).isNotEqualTo(User.NO_ID).isEqualTo(idOf("ann"));
    assertThat(machine.leases().get(5).holder())
        .isEqualTo(new Holder("ann", former, "10.0.0.3", WEB_3));
    apply(3, ADMIN, new Command.ChangeAuth(new AuthChange.DeleteUser("ann")));
    apply(4, ADMIN, new Command.ChangeAuth(new AuthChange.AddUser("ann", "")));
    assertThat(idOf("ann")).isNotEqualTo(former);

    LeaseStateMachine copy = machine(store.copy());
    assertThat(copy.leases().get(5).owner()).isEqualTo(former);
    assertThat(copy.stateHash()).isEqualTo(machine.stateHash());
    apply(5, ClientIdentity.NONE, expiry(5));
    assertThat(((ClusterEvent.LeaseEnded) kept().get(0).event()).holder().userId())
        .isEqualTo(former);
  }

  private long idOf(String name) {
    User user = machine.auth().user(name);
    return user == null ? User.NO_ID : user.id();
  }

  @Test
  void nothingIsRecordedBelowTheVersionOfEvents() {
    MemoryStore earlier = new MemoryStore();
    earlier.putClusterVersion(ClusterVersion.EVENTS - 1);
    LeaseStateMachine before = machine(earlier);
    LoggedCommand grant = new LoggedCommand(RequestId.NONE, WEB, new Command.Grant(5, 9, WEB_3));
    before.apply(1, 7, NOON, List.of(grant));
    before.apply(2, 7, NOON, List.of(LoggedCommand.of(put("a", "1", 5))));
    assertThat(before.leases().get(5).holder()).isEqualTo(Holder.UNKNOWN);
    assertThat(earlier.keys().attachment(5, ByteArray.utf8("a")).isDescribed()).isFalse();
    before.apply(3, 7, NOON, List.of(LoggedCommand.of(expiry(5))));
    assertThat(before.events()).isNull();
    earlier.forEachEvents(
        (at, record) -> {
          throw new AssertionError("events of entry " + at);
        });
  }

  @Test
  void membersThatReloadTheStateAgreeWithThoseThatAppliedIt() {
    apply(1, WEB, new Command.Grant(5, 10_000, WEB_3));
    apply(2, ADMIN, new Command.Grant(6, 10_000));
    apply(3, WEB, put("locks/a/5", "hello", 5));
    apply(4, ClientIdentity.NONE, expiry(5));
    MemoryStore copied = store.copy();
    LeaseStateMachine copy = machine(copied);
    assertThat(copy.stateHash()).isEqualTo(machine.stateHash());
    assertThat(copy.leases().get(6).holder()).isEqualTo(machine.leases().get(6).holder());
  }
}
