package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.HandOverResult;
import io.leasehold.core.command.Outcome.LockState;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.MergedEvents;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lessor.LessorListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HandOversTest {
  private static final ByteArray NAME = ByteArray.utf8("a");
  private static final QueueRule LOCK = new QueueRule(NAME, QueueRule.Mode.EXCLUSIVE, 1);

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine = machine(store);
  private long index;
  private long millis = 1000;

  HandOversTest() {
    apply(new Command.SetClusterVersion(ClusterVersion.NEWEST));
  }

  private static LeaseStateMachine machine(MemoryStore store) {
    LeaseStateMachine machine =
        new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
    machine.reload();
    return machine;
  }

  private Outcome apply(Command command) {
    return machine.apply(++index, 1, millis, List.of(LoggedCommand.of(command))).get(0);
  }

  private Outcome.LockDecided acquire(long lease, long token, boolean isFollowed, int priority) {
    apply(new Command.Grant(lease, 5000));
    return (Outcome.LockDecided)
        apply(
            new Command.Acquire(
                LOCK,
                0,
                ByteArray.utf8("v" + lease),
                lease,
                null,
                index,
                token,
                new AcquireOptions(true, isFollowed, priority)));
  }

  private long join(long lease, int priority) {
    return acquire(lease, 0, true, priority).token();
  }

  private void joinByRecipe(long lease) {
    apply(new Command.Grant(lease, 5000));
    apply(
        new Command.Transact(
            Transaction.of(
                new TxnOp.Put(LOCK.key(lease, 0), ByteArray.EMPTY, lease, false, false, false))));
  }

  private LockState release(long lease, long token) {
    return ((Outcome.LockDecided) apply(new Command.Release(LOCK.key(lease, 0), token, 0, 0)))
        .state();
  }

  private List<VersionedKeyValue> keys() {
    return machine.locks().queues().oldest(LOCK, 100);
  }

  private List<Long> queue() {
    return keys().stream().map(VersionedKeyValue::leaseId).toList();
  }

  private long tokenOf(long lease) {
    return lease == 0 ? 0 : machine.locks().find(LOCK.key(lease, 0), 0).createRevision();
  }

  private HandOverResult decide(Command command) {
    return ((Outcome.HandOverDecided) apply(command)).result();
  }

  private HandOverResult ask(long holder, long to, long withinMillis) {
    return decide(
        new Command.HandOver(NAME, holder, tokenOf(holder), tokenOf(to), "why", withinMillis));
  }

  private HandOverResult claimPriority(long lease) {
    return decide(Command.HandOver.byPriority(NAME, tokenOf(lease)));
  }

  private HandOverRecord requestOf(long lease) {
    return machine.locks().notes().of(lease, LOCK.key(lease, 0)).request();
  }

  @Test
  void requestEndsWithItsHolderAndCannotHitTheNext() {
    long first = join(1, 0);
    assertThat(ask(1, 0, 100)).isEqualTo(HandOverResult.DONE);
    assertThat(queue()).containsExactly(1L);
    release(1, first);
    join(1, 0);
    assertThat(decide(new Command.HandOver(NAME, 1, first, 0, "", 0)))
        .isEqualTo(HandOverResult.NOT_HELD);
    assertThat(decide(new Command.StopRenewals(1, LOCK.key(1, 0), first)))
        .isEqualTo(HandOverResult.NOT_HELD);
    assertThat(requestOf(1)).isNull();
    assertThat(machine.leases().get(1).areRenewalsStopped()).isFalse();
  }

  @Test
  void waitersAheadStepBackInTheirOrderAndAreFoundByTheirFormerTokens() {
    join(1, 0);
    long second = join(2, 0);
    long third = join(3, 0);
    join(4, 0);
    join(5, 0);
    assertThat(ask(1, 4, 0)).isEqualTo(HandOverResult.DONE);
    assertThat(queue()).containsExactly(1L, 4L, 5L, 2L, 3L);
    assertThat(machine.locks().queues().get(LOCK.key(2, 0), machine.revision()).value())
        .isEqualTo(ByteArray.utf8("v2"));
    assertThat(acquire(2, second, true, 0).token()).isEqualTo(tokenOf(2)).isGreaterThan(tokenOf(5));
    assertThat(release(3, third - 1)).isEqualTo(LockState.LOST);
    assertThat(release(3, third)).isEqualTo(LockState.RELEASED);
    join(3, 0);
    assertThat(release(3, third)).isEqualTo(LockState.LOST);
  }

  @Test
  void waiterOfTheRecipeRefusesAChoiceAndGoesBeforeAPriority() {
    join(1, 0);
    join(2, 0);
    joinByRecipe(3);
    join(4, 7);
    assertThat(ask(1, 4, 0)).isEqualTo(HandOverResult.WAITER_AHEAD);
    assertThat(queue()).containsExactly(1L, 2L, 3L, 4L);
    assertThat(requestOf(1)).isNull();
    claimPriority(4);
    assertThat(queue()).containsExactly(1L, 3L, 4L, 2L);
    assertThat(requestOf(1)).isNotNull();
  }

  @Test
  void equalPriorityNeverAsksButGoesBeforeLowerOnes() {
    join(1, 5);
    join(2, 4);
    join(3, 5);
    join(4, 5);
    claimPriority(3);
    claimPriority(4);
    assertThat(queue()).containsExactly(1L, 3L, 4L, 2L);
    assertThat(requestOf(1)).isNull();
  }

  @Test
  void holderOfAPermitNeverStepsBack() {
    QueueRule pool = new QueueRule(NAME, QueueRule.Mode.PERMIT, 2);
    for (long lease = 1; lease <= 3; lease++) {
      apply(new Command.Grant(lease, 5000));
      apply(
          new Command.Acquire(
              pool, 1, ByteArray.EMPTY, lease, null, 1, 0, new AcquireOptions(true, true, 0)));
    }
    List<VersionedKeyValue> before = keys();
    assertThat(
            decide(
                new Command.HandOver(
                    NAME,
                    1,
                    before.get(0).createRevision(),
                    before.get(2).createRevision(),
                    "",
                    0)))
        .isEqualTo(HandOverResult.WAITER_AHEAD);
    assertThat(keys()).isEqualTo(before);
  }

  @Test
  void betterWaiterAheadDoesNotKeepADueOneFromAsking() {
    join(1, 0);
    join(2, 20);
    join(3, 10);
    claimPriority(3);
    assertThat(queue()).containsExactly(1L, 2L, 3L);
    assertThat(requestOf(1)).isNotNull();
  }

  @Test
  void priorityDoesNotPassTheWaiterThatAnOperatorChose() {
    join(1, 0);
    join(2, 9);
    join(3, 0);
    ask(1, 3, 0);
    claimPriority(2);
    assertThat(queue()).containsExactly(1L, 3L, 2L);
  }

  @Test
  void deadlineIsRefusedForAHolderThatCannotBeTold() {
    joinByRecipe(1);
    assertThat(ask(1, 0, 100)).isEqualTo(HandOverResult.NOT_TOLD);
    release(1, tokenOf(1));
    acquire(2, 0, false, 0);
    assertThat(ask(2, 0, 100)).isEqualTo(HandOverResult.NOT_TOLD);
    assertThat(apply(new Command.HandOver(NAME, 2, tokenOf(2), 0, "", 0)))
        .isEqualTo(
            new Outcome.HandOverDecided(HandOverResult.DONE, false, 0, requestOf(2), tokenOf(2)));
  }

  @Test
  void laterRequestOnlyShortensADeadline() {
    join(1, 0);
    ask(1, 0, 500);
    millis += 100;
    ask(1, 0, 0);
    ask(1, 0, 500);
    assertThat(requestOf(1).deadlineMillis()).isEqualTo(1500);
    ask(1, 0, 50);
    assertThat(requestOf(1).deadlineMillis()).isEqualTo(1150);
  }

  @Test
  void onlyADeadlineNeedsTheRightToRevoke() {
    RequiredPermission revoke = new RequiredPermission.RevokeLease(1);
    assertThat(CommandPermissions.of(new Command.HandOver(NAME, 1, 2, 0, "", 5))).contains(revoke);
    assertThat(CommandPermissions.of(new Command.HandOver(NAME, 1, 2, 0, "", 0)))
        .doesNotContain(revoke);
  }

  @Test
  void stoppedRenewalsOutlastTheKeyAndARestart() {
    long token = join(1, 0);
    ask(1, 0, 100);
    HandOverRecord request = requestOf(1);
    decide(new Command.StopRenewals(1, LOCK.key(1, 0), token));
    assertThat(queue()).containsExactly(1L);
    List<TimedEvent> events = new ArrayList<>();
    EventReader.read(index, machine.events().kept(), events::add);
    EventReader.read(index, MergedEvents.write(events), events::add);
    assertThat(events)
        .hasSize(2)
        .allSatisfy(
            timed ->
                assertThat((ClusterEvent.HandOverAsked) timed.event())
                    .matches(asked -> asked.isOverdue() && asked.request().equals(request)));
    release(1, token);
    assertThat(machine(store.copy()).leases().get(1).areRenewalsStopped()).isTrue();
  }

  @Test
  void holderStaysAndTokensGrowUnderRandomRequests() {
    Random random = new Random(38);
    long lastToken = 0;
    for (int step = 0; step < 3000; step++) {
      long lease = 1L + random.nextInt(6);
      List<VersionedKeyValue> before = keys();
      int choice = random.nextInt(6);
      if (!queue().contains(lease)) {
        if (choice == 0) {
          joinByRecipe(lease);
        } else {
          join(lease, random.nextInt(3));
        }
      } else if (choice == 0) {
        release(lease, tokenOf(lease));
      } else if (choice == 1) {
        apply(new Command.Revoke(LeaseIds.of(lease), RevokeCause.REQUESTED, Command.NOT_FENCED));
      } else {
        VersionedKeyValue holder = before.get(0);
        switch (choice) {
          case 2 -> ask(holder.leaseId(), lease, random.nextInt(2));
          case 3 -> decide(new Command.StopRenewals(lease, LOCK.key(lease, 0), tokenOf(lease)));
          default -> claimPriority(lease);
        }
        assertThat(keys()).hasSameSizeAs(before);
        assertThat(keys().get(0).createRevision()).isEqualTo(holder.createRevision());
      }
      long token = keys().isEmpty() ? lastToken : keys().get(0).createRevision();
      assertThat(token).isGreaterThanOrEqualTo(lastToken);
      lastToken = token;
      if (step % 100 == 0) {
        assertThat(machine(store.copy()).stateHash()).isEqualTo(machine.stateHash());
      }
    }
    apply(
        new Command.Revoke(
            LeaseIds.of(1, 2, 3, 4, 5, 6), RevokeCause.REQUESTED, Command.NOT_FENCED));
    List<LockNote> left = new ArrayList<>();
    store.forEachLockNote(left::add);
    assertThat(left).isEmpty();
  }

  @Test
  void requestMustNameTheLeaseOfAHolder() {
    assertThat(decide(new Command.HandOver(NAME, 1, 1, 0, "", 0)))
        .isEqualTo(HandOverResult.NOT_HELD);
    assertThat(decide(new Command.HandOver(NAME, 2, join(1, 0), 0, "", 0)))
        .isEqualTo(HandOverResult.NOT_HELD);
  }

  @Test
  void requestWithoutADeadlineStopsNoRenewals() {
    long token = join(1, 0);
    ask(1, 0, 0);
    assertThat(decide(new Command.StopRenewals(1, LOCK.key(1, 0), token)))
        .isEqualTo(HandOverResult.NOT_HELD);
    assertThat(machine.leases().get(1).areRenewalsStopped()).isFalse();
  }

  @Test
  void requestIsTakenForNotificationOnce() {
    join(1, 0);
    ask(1, 0, 0);
    List<LockNote> asked = new ArrayList<>();
    machine.locks().notes().takeAsked(asked::add);
    machine.locks().notes().takeAsked(asked::add);
    assertThat(asked).extracting(LockNote::request).containsExactly(requestOf(1));
  }

  @Test
  void waiterFarBackInTheQueueIsRefused() {
    long last = HandOvers.QUEUE_MAX + 1;
    LongStream.rangeClosed(1, last).forEach(lease -> join(lease, 0));
    assertThat(ask(1, last, 0)).isEqualTo(HandOverResult.TOO_MANY_AHEAD);
    assertThat(ask(1, 1, 0)).isEqualTo(HandOverResult.NO_SUCH_WAITER);
  }

  @Test
  void waiterWithALargeValueDoesNotStepBack() {
    join(1, 0);
    ByteArray value = ByteArray.wrap(new byte[Command.HandOver.VALUE_BYTES_MAX + 1]);
    apply(
        new Command.Acquire(
            LOCK,
            0,
            value,
            2,
            new Command.Grant(2, 5000),
            1,
            0,
            new AcquireOptions(true, true, 0)));
    join(3, 0);
    assertThat(ask(1, 3, 0)).isEqualTo(HandOverResult.TOO_MANY_AHEAD);
    assertThat(queue()).containsExactly(1L, 2L, 3L);
  }
}
