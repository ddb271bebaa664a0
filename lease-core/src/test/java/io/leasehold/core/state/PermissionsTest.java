package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthResult;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.member.MemberChange;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that permissions are enforced when a client's command is applied, however it arrived. */
final class PermissionsTest {

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine = machine(store);

  private static LeaseStateMachine machine(MemoryStore store) {
    LeaseStateMachine machine =
        new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
    machine.reload();
    return machine;
  }

  @BeforeEach
  void setUp() {
    change(new AuthChange.AddUser("root", "hash"));
    change(new AuthChange.GrantRole("root", "root"));
    for (String user : List.of("a", "b")) {
      change(new AuthChange.AddUser(user, "hash"));
      change(new AuthChange.AddRole(user));
      change(new AuthChange.GrantRole(user, user));
      ByteArray prefix = ByteArray.utf8(user + "/");
      change(
          new AuthChange.GrantPermission(
              user,
              new Permission(Permission.Kind.READ_WRITE, prefix, KeyBounds.prefix(prefix).end())));
    }
    change(new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("secret")));
  }

  private void change(AuthChange change) {
    assertThat(by("root", new Command.ChangeAuth(change)))
        .isEqualTo(new Outcome.AuthAnswered(AuthResult.DONE, machine.auth().revision()));
  }

  private Outcome by(String user, Command command) {
    return machine.apply(
        1, new LoggedCommand(RequestId.NONE, new ClientIdentity(user, "10.0.0.1:99"), command));
  }

  private static Command put(String key, long leaseId) {
    return new Command.Transact(
        Transaction.of(
            new TxnOp.Put(ByteArray.utf8(key), ByteArray.EMPTY, leaseId, false, false, false)));
  }

  private static Command revoke(long leaseId) {
    return new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED);
  }

  private void assertRefused(String user, Command command, KeyRefusal why) {
    long hash = machine.stateHash();
    assertThat(by(user, command)).isEqualTo(new Outcome.KeysRefused(why, machine.revision()));
    assertThat(machine.stateHash()).as("nothing took effect").isEqualTo(hash);
  }

  private void assertRefused(String user, Command command) {
    assertRefused(user, command, KeyRefusal.NO_RIGHT);
  }

  @Test
  void keysOutsideTheUsersPermissionsAreDenied() {
    assertThat(by("a", put("a/1", 0))).isInstanceOf(Outcome.Transacted.class);
    assertRefused("a", put("b/1", 0));
    TxnOp read = new TxnOp.Range(RangeQuery.all(KeyBounds.single(ByteArray.utf8("b/1"))));
    assertRefused("a", new Command.Transact(new Transaction(List.of(), List.of(), List.of(read))));
    Transaction within =
        new Transaction(List.of(), List.of(new TxnOp.Nested(Transaction.of(read))), List.of());
    assertRefused("a", new Command.Transact(within));
  }

  /** Clients may send what looks like an announcement, with operations that run all the same. */
  @Test
  void transactionDisguisedAsAnAnnouncementNeedsAllPermissions() {
    TxnOp.DeleteRange own = new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8("a/1")), false);
    TxnOp put = new TxnOp.Put(ByteArray.utf8("b/1"), ByteArray.EMPTY, 0, false, false, false);
    Transaction disguised =
        new Transaction(Transaction.announcing(own).comparisons(), List.of(own), List.of(put));
    assertRefused("a", new Command.Transact(disguised));
    assertRefused("a", new Command.Transact(Transaction.of(new TxnOp.Nested(disguised))));
  }

  @Test
  void aCommandWithoutAClientHasNoRights() {
    assertThat(machine.apply(1, put("a/1", 0)))
        .isEqualTo(new Outcome.KeysRefused(KeyRefusal.NO_USER, machine.revision()));
    assertRefused("", new Command.Grant(1, 5000), KeyRefusal.NO_USER);
  }

  @Test
  void membersNeedNoRights() {
    LoggedCommand alarm =
        new LoggedCommand(
            RequestId.NONE, ClientIdentity.MEMBER, new Command.SetAlarm(5, Alarm.NO_SPACE, true));
    assertThat(machine.apply(1, alarm)).isEqualTo(new Outcome.AlarmSet(true));
    machine.apply(1, new Command.RegisterMember("n1", "id", List.of(), false));
    assertThat(machine.members()).hasSize(1);
    assertRefused("a", new Command.SetAlarm(5, Alarm.NO_SPACE, false));
    assertRefused("a", new Command.Compact(1));
    assertRefused("a", new Command.ChangeAuth(new AuthChange.Disable()));
  }

  @Test
  void leasesBelongToTheirOwners() {
    by("a", new Command.Grant(1, 5000));
    assertRefused("b", revoke(1));
    assertRefused("b", put("b/1", 1));
    assertThat(by("a", put("a/1", 1))).isInstanceOf(Outcome.Transacted.class);
    assertRefused("b", revoke(1));
    assertThat(by("a", revoke(1))).isEqualTo(new Outcome.Revoked(1, machine.revision()));
  }

  @Test
  void recreatedUserDoesNotInheritOwnership() {
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.EMPTY, 1)));
    by("a", new Command.Grant(1, 5000));
    change(new AuthChange.DeleteUser("a"));
    change(new AuthChange.AddUser("a", "hash"));
    assertRefused("a", revoke(1));
    assertRefused("a", put("a/1", 1));
    assertThat(by("a", new Command.Grant(2, 5000))).isInstanceOf(Outcome.Granted.class);
    change(new AuthChange.ChangePassword("a", "other"));
    assertThat(by("a", revoke(2))).isEqualTo(new Outcome.Revoked(1, machine.revision()));
    assertThat(by("root", revoke(1))).isEqualTo(new Outcome.Revoked(1, machine.revision()));
  }

  @Test
  void expiryNeedsNoPermissions() {
    by("a", new Command.Grant(1, 5000));
    by("a", put("a/1", 1));
    assertThat(machine.apply(1, new Command.Revoke(LeaseIds.of(1), RevokeCause.EXPIRED, 1)))
        .isEqualTo(new Outcome.Revoked(1, machine.revision()));
  }

  @Test
  void leasesGrantedBeforeAuthAreGuardedByTheirKeys() {
    change(new AuthChange.Disable());
    machine.apply(1, new Command.Grant(1, 5000));
    machine.apply(1, new Command.Grant(2, 5000));
    machine.apply(1, put("a/1", 2));
    machine.apply(
        1, new Command.ChangeAuth(new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("secret"))));
    assertRefused("b", revoke(2));
    assertThat(by("b", revoke(1))).isInstanceOf(Outcome.Revoked.class);
    assertThat(by("a", revoke(2))).isInstanceOf(Outcome.Revoked.class);
  }

  @Test
  void reportModeDeniesNoRequest() {
    change(new AuthChange.Enable(AuthMode.REPORT_ONLY, ByteArray.utf8("secret")));
    assertThat(by("", put("b/1", 0))).isInstanceOf(Outcome.Transacted.class);
  }

  @Test
  void revokedRoleTakesEffectForTheNextCommand() {
    change(new AuthChange.RevokeRole("a", "a"));
    assertRefused("a", put("a/1", 0));
  }

  @Test
  void leasesOfAUserAndKeysOfAPrefixAreLimited() {
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.EMPTY, 1)));
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.PREFIX_KEYS, ByteArray.utf8("a/"), 2)));
    by("a", new Command.Grant(1, 5000));
    assertRefused("a", new Command.Grant(2, 5000), KeyRefusal.LEASE_LIMIT);
    assertThat(by("b", new Command.Grant(2, 5000))).isInstanceOf(Outcome.Granted.class);
    by("a", revoke(1));
    assertThat(by("a", new Command.Grant(3, 5000))).isInstanceOf(Outcome.Granted.class);
    by("a", put("a/1", 0));
    by("a", put("a/2", 0));
    assertRefused("a", put("a/3", 0), KeyRefusal.KEY_LIMIT);
    assertThat(by("a", put("a/2", 0))).isInstanceOf(Outcome.Transacted.class);
  }

  @Test
  void ownersAndLimitsSurviveAReload() {
    by("a", new Command.Grant(1, 5000));
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.EMPTY, 1)));
    LeaseStateMachine again = machine(store.copy());
    assertThat(again.stateHash()).isEqualTo(machine.stateHash());
    assertThat(again.leases().get(1).owner()).isEqualTo(machine.auth().user("a").id());
    assertThat(
            again.apply(
                1,
                new LoggedCommand(
                    RequestId.NONE, new ClientIdentity("a", "x"), new Command.Grant(2, 5000))))
        .isEqualTo(new Outcome.KeysRefused(KeyRefusal.LEASE_LIMIT, machine.revision()));
  }

  private static Command.Acquire acquire(
      String name, QueueRule.Mode mode, long lease, boolean grants, int priority) {
    return new Command.Acquire(
        new QueueRule(ByteArray.utf8(name), mode, 1),
        0,
        ByteArray.EMPTY,
        lease,
        grants ? new Command.Grant(lease, 5000) : null,
        0,
        0,
        new AcquireOptions(true, true, priority));
  }

  private void permit(Permission.Kind kind, KeyBounds keys) {
    change(new AuthChange.GrantPermission("a", new Permission(kind, keys.first(), keys.end())));
  }

  private void assertLock(Command command, Outcome.LockState state) {
    assertThat(by("a", command))
        .isInstanceOfSatisfying(
            Outcome.LockDecided.class, lock -> assertThat(lock.state()).isEqualTo(state));
  }

  @Test
  void lockOfAnotherUserCanBeNeitherTakenNorReleased() {
    Command.Acquire lock = acquire("a/l", QueueRule.Mode.EXCLUSIVE, 1, true, 0);
    Command release = new Command.Release(lock.key(), 0, 1, 0);
    assertRefused("b", lock);
    assertLock(lock, Outcome.LockState.HELD);
    assertRefused("b", release);
    assertLock(release, Outcome.LockState.RELEASED);
  }

  @Test
  void readerMustBeAbleToReadItsOwnKey() {
    Command.Acquire lock = acquire("c", QueueRule.Mode.READ, 1, true, 0);
    permit(Permission.Kind.READ, KeyBounds.prefix(ByteArray.utf8("c/write/")));
    permit(Permission.Kind.WRITE, KeyBounds.single(lock.key()));
    assertRefused("a", lock);
    permit(Permission.Kind.READ_WRITE, KeyBounds.single(lock.key()));
    assertLock(lock, Outcome.LockState.HELD);
  }

  @Test
  void priorityNeedsPermissionToWriteTheWholeQueue() {
    Command.Acquire plain = acquire("c", QueueRule.Mode.EXCLUSIVE, 1, true, 0);
    permit(Permission.Kind.READ, KeyBounds.prefix(ByteArray.utf8("c/")));
    permit(Permission.Kind.WRITE, KeyBounds.single(plain.key()));
    assertRefused("a", acquire("c", QueueRule.Mode.EXCLUSIVE, 1, true, 5));
    assertLock(plain, Outcome.LockState.HELD);
  }

  @Test
  void onlyALockWithANewLeaseCountsAgainstTheLeaseLimit() {
    by("root", new Command.SetClusterVersion(ClusterVersion.NEWEST));
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("a"), 2)));
    by("a", new Command.Grant(1, 5000));
    Command second = acquire("a/l", QueueRule.Mode.READ, 2, true, 0);
    Command third = acquire("a/l", QueueRule.Mode.READ, 3, true, 0);
    assertLock(second, Outcome.LockState.HELD);
    assertRefused("a", third, KeyRefusal.LEASE_LIMIT);
    assertLock(second, Outcome.LockState.HELD);
    assertLock(acquire("a/l", QueueRule.Mode.READ, 1, false, 0), Outcome.LockState.HELD);
    by("a", revoke(1));
    by("a", revoke(2));
    assertLock(third, Outcome.LockState.HELD);
  }

  @Test
  void lockBeyondTheKeyLimitGrantsNoLease() {
    change(new AuthChange.SetLimit(new Limit(Limit.Kind.PREFIX_KEYS, ByteArray.utf8("a/"), 1)));
    Command.Acquire first = acquire("a/l", QueueRule.Mode.READ, 1, true, 0);
    assertLock(first, Outcome.LockState.HELD);
    assertRefused("a", acquire("a/l", QueueRule.Mode.READ, 2, true, 0), KeyRefusal.KEY_LIMIT);
    assertThat(by("b", put("b/1", 0))).isInstanceOf(Outcome.Transacted.class);
    assertLock(new Command.Release(first.key(), 0, 1, 0), Outcome.LockState.RELEASED);
  }

  @Test
  void onlyTheLeadersOwnChangesOfMembersNeedNoAdministrator() {
    assertRefused("a", new Command.ChangeMembers(new MemberChange.Remove(1)));
    assertThat(machine.apply(1, new Command.ChangeMembers(new MemberChange.Left(1))))
        .isEqualTo(new Outcome.MemberChanged(1));
  }

  @Test
  void refusedChangeOfUsersKeepsTheState() {
    long hash = machine.stateHash();
    assertThat(by("root", new Command.ChangeAuth(new AuthChange.AddRole("a"))))
        .isEqualTo(new Outcome.AuthAnswered(AuthResult.ROLE_EXISTS, machine.auth().revision()));
    assertThat(machine.stateHash()).isEqualTo(hash);
  }

  @Test
  void reportOnlyModeWithoutUsersChangesTheStateHash() {
    LeaseStateMachine empty = machine(new MemoryStore());
    long hash = empty.stateHash();
    empty.apply(
        1,
        new Command.ChangeAuth(
            new AuthChange.Enable(AuthMode.REPORT_ONLY, ByteArray.utf8("secret"))));
    assertThat(empty.stateHash()).isNotEqualTo(hash);
  }
}
