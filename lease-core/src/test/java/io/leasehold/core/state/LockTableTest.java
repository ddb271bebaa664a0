package io.leasehold.core.state;

import static io.leasehold.core.command.Outcome.LockState.HELD;
import static io.leasehold.core.command.Outcome.LockState.LOST;
import static io.leasehold.core.command.Outcome.LockState.NOT_ACQUIRED;
import static io.leasehold.core.command.Outcome.LockState.QUEUED;
import static io.leasehold.core.command.Outcome.LockState.RELEASED;
import static io.leasehold.core.command.Outcome.LockState.SUPERSEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.LockDecided;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.QueueRule.Mode;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lessor.LessorListener;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockTableTest {
  private static final QueueRule LOCK = rule("a", Mode.EXCLUSIVE, 1);

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine = machine(store);

  private static LeaseStateMachine machine(MemoryStore store) {
    LeaseStateMachine machine =
        new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE, 2);
    machine.reload();
    machine.apply(1, new Command.SetClusterVersion(ClusterVersion.NEWEST));
    for (long lease = 1; lease <= 5; lease++) {
      machine.apply(1, new Command.Grant(lease, 5000));
    }
    return machine;
  }

  private static QueueRule rule(String name, Mode mode, int permits) {
    return new QueueRule(ByteArray.utf8(name), mode, permits);
  }

  private static Command.Acquire request(QueueRule rule, long lease, long attempt, boolean waits) {
    // Leases from 10 on come with their lock.
    return new Command.Acquire(
        rule,
        0,
        ByteArray.EMPTY,
        lease,
        lease < 10 ? null : new Command.Grant(lease, 5000),
        attempt,
        0,
        new AcquireOptions(waits, true, 0));
  }

  private LockDecided acquire(QueueRule rule, long lease, long attempt) {
    return (LockDecided) machine.apply(1, request(rule, lease, attempt, true));
  }

  private Outcome.LockState release(long lease, long token, long attempt) {
    return ((LockDecided)
            machine.apply(1, new Command.Release(LOCK.key(lease, 0), token, attempt, lease)))
        .state();
  }

  private void revoke(long lease) {
    machine.apply(
        1, new Command.Revoke(LeaseIds.of(lease), RevokeCause.REQUESTED, Command.NOT_FENCED));
  }

  @Test
  void aRestoreGrantsNoLockDuringItsDelayButFormerHoldersKeepTheirs() {
    long held = acquire(LOCK, 1, 1).token();
    store.putLease(LockDelay.LEASE_ID, 60_000, 0, LockDelay.holder(machine.revision()));
    machine.reload();
    QueueRule other = rule("b", Mode.EXCLUSIVE, 1);

    assertThat(repeatWithToken(LOCK, 1, held)).isEqualTo(HELD);
    // Its client may have released it after the backup.
    assertThat(acquire(LOCK, 1, 3).state()).isEqualTo(QUEUED);
    assertThat(((LockDecided) machine.apply(1, request(other, 10, 1, false))).state())
        .isEqualTo(NOT_ACQUIRED);
    LockDecided waiter = acquire(other, 2, 1);
    assertThat(waiter.state()).isEqualTo(QUEUED);
    assertThat(repeatWithToken(other, 2, waiter.token())).isEqualTo(QUEUED);

    revoke(LockDelay.LEASE_ID);
    assertThat(machine.locks().admits(other, waiter.token())).isTrue();
  }

  @Test
  void aClientCannotDelayLocksByChoosingTheIdOfTheDelay() {
    machine.apply(1, new Command.Grant(LockDelay.LEASE_ID, 60_000));
    assertThat(acquire(LOCK, 1, 1).state()).isEqualTo(HELD);
  }

  private Outcome.LockState repeatWithToken(QueueRule rule, long lease, long token) {
    var options = new AcquireOptions(true, true, 0);
    var repeated = new Command.Acquire(rule, 0, ByteArray.EMPTY, lease, null, 2, token, options);
    return ((LockDecided) machine.apply(1, repeated)).state();
  }

  @Test
  void leaseThatComesWithALockEndsWithItsReleaseAndASessionDoesNot() {
    long own = acquire(LOCK, 10, 1).token();
    long shared = acquire(LOCK, 1, 1).token();
    assertThat(machine.leases().get(10)).isNotNull();
    assertThat(List.of(release(10, own, 0), release(1, shared, 0))).containsOnly(RELEASED);
    assertThat(machine.leases().get(10)).isNull();
    assertThat(machine.leases().get(1)).isNotNull();
  }

  @Test
  void takenLockWithoutAWaitLeavesNothingBehind() {
    acquire(LOCK, 1, 1);
    long hash = machine.stateHash();
    assertThat(((LockDecided) machine.apply(1, request(LOCK, 10, 1, false))).state())
        .isEqualTo(NOT_ACQUIRED);
    assertThat(machine.stateHash()).isEqualTo(hash);
  }

  @Test
  void repeatedAcquireKeepsItsPlaceAndEarlierAttemptsChangeNothing() {
    acquire(LOCK, 1, 1);
    LockDecided first = acquire(LOCK, 10, 1);
    acquire(LOCK, 2, 1);
    LockDecided third = acquire(LOCK, 10, 3);
    assertThat(List.of(first.state(), third.state())).containsOnly(QUEUED);
    assertThat(third.token()).isEqualTo(first.token());
    assertThat(acquire(LOCK, 10, 2).state()).isEqualTo(SUPERSEDED);
    assertThat(release(10, first.token(), 1)).isEqualTo(SUPERSEDED);
    revoke(1);
    assertThat(acquire(LOCK, 10, 4).state()).isEqualTo(HELD);
  }

  @Test
  void repeatedReleaseIsNoLossEvenAfterARestart() {
    long released = acquire(LOCK, 1, 1).token();
    long expired = acquire(LOCK, 2, 1).token();
    release(1, released, 1);
    revoke(2);
    long hash = machine.stateHash();
    machine.reload();
    assertThat(machine.stateHash()).isEqualTo(hash);
    assertThat(release(1, released, 1)).isEqualTo(RELEASED);
    assertThat(List.of(release(2, expired, 1), release(2, expired, 1))).containsOnly(LOST);
  }

  @Test
  void acquireAfterItsOwnReleaseTakesNothing() {
    release(1, acquire(LOCK, 1, 2).token(), 0);
    assertThat(acquire(LOCK, 1, 1).state()).isEqualTo(SUPERSEDED);
    release(10, acquire(LOCK, 10, 1).token(), 0);
    assertThat(acquire(LOCK, 10, 2).state()).isEqualTo(SUPERSEDED);
    assertThat(machine.leases().get(10)).isNull();
    release(2, 0, 1);
    assertThat(acquire(LOCK, 2, 1).state()).isEqualTo(SUPERSEDED);
    assertThat(acquire(LOCK, 1, 3).state()).isEqualTo(HELD);
  }

  @Test
  void waiterThatNamesItsTokenRevivesNoLease() {
    long token = acquire(LOCK, 10, 1).token();
    revoke(10);
    Command again =
        new Command.Acquire(
            LOCK,
            0,
            ByteArray.EMPTY,
            10,
            new Command.Grant(10, 5000),
            2,
            token,
            new AcquireOptions(true, true, 0));
    assertThat(((LockDecided) machine.apply(1, again)).state()).isEqualTo(LOST);
    assertThat(machine.leases().get(10)).isNull();
  }

  @Test
  void lateAcquireRevivesNoLeaseThatHasExpired() {
    acquire(LOCK, 10, 2);
    revoke(10);
    assertThat(acquire(LOCK, 10, 1).state()).isEqualTo(SUPERSEDED);
    assertThat(machine.leases().get(10)).isNull();
  }

  @Test
  void releaseOfAnotherNameDoesNotEndTheLeaseOfALock() {
    acquire(rule("b", Mode.EXCLUSIVE, 1), 10, 1);
    assertThat(release(10, 0, 2)).isEqualTo(LOST);
    assertThat(machine.leases().get(10)).isNotNull();
  }

  @Test
  void releaseDeletesAllKeysOfItsLeaseAtOneRevision() {
    long token = acquire(LOCK, 10, 1).token();
    machine.apply(
        1,
        new Command.Transact(
            Transaction.of(
                new TxnOp.Put(ByteArray.utf8("k"), ByteArray.EMPTY, 10, false, false, false))));
    assertThat(List.of(release(10, token, 1), release(10, token, 1))).containsOnly(RELEASED);
    assertThat(machine.revision()).isEqualTo(token + 2);
    assertThat(machine.leases().get(10)).isNull();
  }

  @Test
  void leaseOfOneLockTakesNoOther() {
    acquire(LOCK, 10, 1);
    Command other =
        new Command.Acquire(
            rule("b", Mode.EXCLUSIVE, 1),
            0,
            ByteArray.EMPTY,
            10,
            null,
            2,
            0,
            new AcquireOptions(true, true, 0));
    assertThat(((Outcome.KeysRefused) machine.apply(1, other)).why())
        .isEqualTo(KeyRefusal.LEASE_IN_USE);
    assertThat(machine.apply(1, request(rule("b", Mode.EXCLUSIVE, 1), 10, 3, true)))
        .isEqualTo(new Outcome.LeaseExists(10));
  }

  @Test
  void modesAdmitByTheirRivals() {
    assertThat(acquire(rule("a/42", Mode.EXCLUSIVE, 1), 1, 1).state()).isEqualTo(HELD);
    assertThat(acquire(LOCK, 1, 1).state()).isEqualTo(HELD);
    assertThat(
            LongStream.of(1, 2, 3)
                .mapToObj(lease -> acquire(rule("s", Mode.PERMIT, 2), lease, 1).state()))
        .containsExactly(HELD, HELD, QUEUED);
    List<Mode> modes = List.of(Mode.READ, Mode.READ, Mode.WRITE, Mode.READ);
    assertThat(
            IntStream.range(0, 4)
                .mapToObj(i -> acquire(rule("rw", modes.get(i), 1), i + 1, 1).state()))
        .containsExactly(HELD, HELD, QUEUED, QUEUED);
  }

  @Test
  void oldestReleaseIsForgottenFirst() {
    long token = acquire(LOCK, 1, 1).token();
    release(1, token, 1);
    for (int i = 1; i < RecentReleases.KEYS_MAX; i++) {
      release(100 + i, 0, 1);
    }
    machine.reload();
    assertThat(release(1, token, 1)).isEqualTo(RELEASED);
    release(100, 0, 1);
    assertThat(release(1, token, 1)).isEqualTo(LOST);
  }

  /**
   * Rule S10: one member keeps its queues in memory, and the other starts anew for each command.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void queuesInMemoryDecideAsTheStore(long seed) {
    Random random = new Random(seed);
    LeaseStateMachine cold = machine(new MemoryStore());
    for (int step = 1; step <= 1500; step++) {
      Command command = randomCommand(random, step);
      cold.reload();
      assertThat(machine.apply(100 + step, 1, 1, List.of(LoggedCommand.of(command))))
          .as("%d: %s", step, command)
          .isEqualTo(cold.apply(100 + step, 1, 1, List.of(LoggedCommand.of(command))));
      assertThat(machine.stateHash()).isEqualTo(cold.stateHash());
    }
  }

  private static Command randomCommand(Random random, int step) {
    Mode mode = List.of(Mode.EXCLUSIVE, Mode.READ, Mode.WRITE, Mode.PERMIT).get(random.nextInt(4));
    QueueRule rule =
        rule(List.of("a", "a/b", "c").get(random.nextInt(3)), mode, mode == Mode.PERMIT ? 2 : 1);
    long lease = 1L + random.nextInt(12);
    ByteArray key = rule.key(lease, 0);
    KeyBounds queue = KeyBounds.prefix(rule.prefix());
    TxnOp put =
        new TxnOp.Put(
            key,
            ByteArray.wrap(new byte[random.nextInt(8) == 0 ? 300 : 3]),
            lease,
            false,
            false,
            true);
    TxnOp first =
        new TxnOp.Range(
            new RangeQuery(
                queue,
                0,
                1,
                RangeQuery.SortTarget.CREATE,
                RangeQuery.SortOrder.ASCEND,
                0,
                0,
                0,
                0,
                false,
                false));
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> request(rule, lease, step, random.nextBoolean());
      case 4, 5 -> new Command.Release(key, 0, step, lease);
      case 6, 7 -> new Command.Transact(new Transaction(List.of(), List.of(put, first), List.of()));
      case 8 ->
          new Command.Transact(
              Transaction.of(
                  new TxnOp.DeleteRange(
                      random.nextInt(4) == 0 ? queue : KeyBounds.single(key), true)));
      case 9 -> new Command.Revoke(LeaseIds.of(lease), RevokeCause.REQUESTED, Command.NOT_FENCED);
      default -> new Command.Grant(lease, 5000);
    };
  }

  private void assertRefused(Command command, KeyRefusal why) {
    long hash = machine.stateHash();
    assertThat(machine.apply(1, command))
        .isEqualTo(new Outcome.KeysRefused(why, machine.revision()));
    assertThat(machine.stateHash()).isEqualTo(hash);
  }

  private void put(ByteArray key, long lease) {
    machine.apply(
        1,
        new Command.Transact(
            Transaction.of(new TxnOp.Put(key, ByteArray.EMPTY, lease, false, false, false))));
  }

  @Test
  void lackOfSpaceRefusesOnlyNewKeys() {
    long token = acquire(LOCK, 1, 1).token();
    machine.apply(1, new Command.SetAlarm(1, Alarm.NO_SPACE, true));
    assertRefused(request(LOCK, 2, 1, true), KeyRefusal.NO_SPACE);
    assertThat(acquire(LOCK, 1, 2).state()).isEqualTo(HELD);
    assertThat(release(1, token, 2)).isEqualTo(RELEASED);
  }

  @Test
  void corruptionFreezesLocksUntilThatAlarmEnds() {
    long token = acquire(LOCK, 1, 1).token();
    machine.apply(1, new Command.SetAlarm(1, Alarm.CORRUPT, true));
    machine.apply(1, new Command.SetAlarm(0, Alarm.NO_SPACE, false));
    assertRefused(request(LOCK, 2, 1, true), KeyRefusal.CORRUPT);
    assertRefused(new Command.Release(LOCK.key(1, 0), token, 1, 0), KeyRefusal.CORRUPT);
    assertRefused(new Command.HandOver(LOCK.name(), 1, token, 0, "", 0), KeyRefusal.CORRUPT);
    machine.apply(1, new Command.SetAlarm(0, Alarm.CORRUPT, false));
    assertThat(release(1, token, 1)).isEqualTo(RELEASED);
  }

  @Test
  void attemptsAreCountedForAClientThatDoesNot() {
    assertThat(acquire(LOCK, 1, 0).attempt()).isEqualTo(1);
    assertThat(acquire(LOCK, 1, 0).attempt()).isEqualTo(2);
  }

  @Test
  void keyIsFoundAndReleasedOnlyWithItsToken() {
    long token = acquire(LOCK, 1, 1).token();
    ByteArray key = LOCK.key(1, 0);
    assertThat(machine.locks().find(key, token + 1)).isNull();
    assertThat(release(1, token + 1, 0)).isEqualTo(LOST);
    assertThat(machine.locks().wasReleased(key, token)).isFalse();
    assertThat(List.of(release(1, 0, 1), release(1, 0, 1))).containsOnly(RELEASED);
    assertThat(machine.locks().wasReleased(key, token)).isTrue();
  }

  @Test
  void keyThatLostItsLeaseIsNoLockButIsReleased() {
    long token = acquire(LOCK, 10, 1).token();
    put(ByteArray.utf8("other"), 10);
    put(LOCK.key(10, 0), 0);
    assertRefused(request(LOCK, 10, 2, true), KeyRefusal.LEASE_IN_USE);
    assertThat(
            ((Outcome.HandOverDecided)
                    machine.apply(1, new Command.HandOver(LOCK.name(), 0, token, 0, "", 0)))
                .result())
        .isEqualTo(Outcome.HandOverResult.NOT_HELD);
    assertThat(release(10, token, 0)).isEqualTo(RELEASED);
    assertThat(machine.locks().find(LOCK.key(10, 0), 0)).isNull();
  }

  @Test
  void etcdsLocksWriteANegativeLeaseWithItsSign() {
    assertThat(rule("a", Mode.NESTED, 1).key(-26, 0)).hasToString("a/-1a");
    assertThat(LOCK.key(-26, 0)).hasToString("a/ffffffffffffffe6");
  }

  @Test
  void refusedTryKeepsItsEarlierAttemptFromTakingTheLock() {
    long token = acquire(LOCK, 1, 1).token();
    assertThat(((LockDecided) machine.apply(1, request(LOCK, 2, 2, false))).state())
        .isEqualTo(NOT_ACQUIRED);
    release(1, token, 1);
    assertThat(acquire(LOCK, 2, 1).state()).isEqualTo(SUPERSEDED);
  }

  @Test
  void copyOfTheLatestAttemptGetsTheSameAnswer() {
    long token = acquire(LOCK, 10, 2).token();
    LockDecided copy = acquire(LOCK, 10, 2);
    assertThat(copy.state()).isEqualTo(HELD);
    assertThat(copy.token()).isEqualTo(token);
  }

  @Test
  void releaseOfADeletedKeyEndsItsLeaseButThatOfAnotherTokenDoesNot() {
    long token = acquire(LOCK, 10, 1).token();
    assertThat(release(10, token + 1, 0)).isEqualTo(LOST);
    assertThat(machine.leases().get(10)).isNotNull();

    TxnOp delete = new TxnOp.DeleteRange(KeyBounds.single(LOCK.key(10, 0)), false);
    machine.apply(1, new Command.Transact(Transaction.of(delete)));
    assertThat(release(10, token, 0)).isEqualTo(LOST);
    assertThat(machine.leases().get(10)).isNull();
  }

  @Test
  void plainKeysDoNotHideTheLockFromAReleaseOfAnotherName() {
    acquire(rule("m", Mode.EXCLUSIVE, 1), 10, 1);
    put(ByteArray.utf8("b"), 10);
    put(ByteArray.utf8("z"), 10);
    assertThat(release(10, 0, 2)).isEqualTo(LOST);
    assertThat(machine.leases().get(10)).isNotNull();
  }
}
