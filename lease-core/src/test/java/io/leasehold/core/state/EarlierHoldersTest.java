package io.leasehold.core.state;

import static io.leasehold.core.command.Outcome.LockState.HELD;
import static io.leasehold.core.command.Outcome.LockState.QUEUED;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.LockDecided;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.QueueRule.Mode;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lessor.LessorListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the locks of a cluster whose version rises to the one with one queue for each name. */
class EarlierHoldersTest {
  private static final ByteArray NAME = ByteArray.utf8("a");
  private static final List<Mode> KINDS =
      List.of(Mode.EXCLUSIVE, Mode.READ, Mode.WRITE, Mode.PERMIT);

  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine machine =
      new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
  private long lastLease;
  private long lastAttempt;

  private record Claim(QueueRule rule, long lease) {}

  EarlierHoldersTest() {
    machine.reload();
    machine.apply(1, new Command.SetClusterVersion(ClusterVersion.ONE_QUEUE - 1));
  }

  private Claim join(Mode mode) {
    Claim claim = new Claim(new QueueRule(NAME, mode, mode == Mode.PERMIT ? 2 : 1), ++lastLease);
    machine.apply(1, new Command.Grant(claim.lease, 5000));
    var unused = ask(claim);
    return claim;
  }

  private Outcome.LockState ask(Claim claim) {
    AcquireOptions waits = new AcquireOptions(true, true, 0);
    Command acquire =
        new Command.Acquire(
            claim.rule, 0, ByteArray.EMPTY, claim.lease, null, ++lastAttempt, 0, waits);
    return ((LockDecided) machine.apply(1, acquire)).state();
  }

  private void leave(Claim claim) {
    machine.apply(
        1, new Command.Revoke(LeaseIds.of(claim.lease), RevokeCause.REQUESTED, Command.NOT_FENCED));
  }

  private void raiseVersionAndRestart() {
    machine.apply(1, new Command.SetClusterVersion(ClusterVersion.ONE_QUEUE));
    long hash = machine.stateHash();
    machine.reload();
    assertThat(machine.stateHash()).isEqualTo(hash);
  }

  @Test
  void anOlderWaiterWaitsForAYoungerHolderOfAnotherKind() {
    Claim reader = join(Mode.READ);
    Claim writer = join(Mode.WRITE);
    Claim plain = join(Mode.EXCLUSIVE);
    assertThat(ask(plain)).isEqualTo(HELD);

    raiseVersionAndRestart();

    assertThat(List.of(ask(reader), ask(writer), ask(plain))).containsExactly(HELD, QUEUED, HELD);
    leave(reader);
    assertThat(ask(writer)).isEqualTo(QUEUED);
    leave(plain);
    assertThat(ask(writer)).isEqualTo(HELD);
  }

  @Test
  void aPermitThatWaitsIsNotGrantedBesideAnotherKind() {
    Claim first = join(Mode.EXCLUSIVE);
    Claim second = join(Mode.EXCLUSIVE);
    Claim permit = join(Mode.PERMIT);

    raiseVersionAndRestart();

    assertThat(ask(permit)).isEqualTo(QUEUED);
    leave(first);
    assertThat(List.of(ask(second), ask(permit))).containsExactly(HELD, QUEUED);
  }

  @Test
  void aWriterThatWaitsAheadOfTheChosenWaiterPreventsAHandOver() {
    raiseVersionAndRestart();
    Claim holder = join(Mode.EXCLUSIVE);
    long token = machine.revision();
    var unused = List.of(join(Mode.WRITE), join(Mode.EXCLUSIVE));

    Outcome outcome =
        machine.apply(
            1, new Command.HandOver(NAME, holder.lease, token, machine.revision(), "", 0));

    assertThat(((Outcome.HandOverDecided) outcome).result())
        .isEqualTo(Outcome.HandOverResult.WAITER_AHEAD);
  }

  @Test
  void aKeyOfTheUserBlocksALockUntilTheVersionRises() {
    TxnOp put = new TxnOp.Put(NAME.plus("/status"), ByteArray.EMPTY, 0, false, false, false);
    machine.apply(1, new Command.Transact(Transaction.of(put)));
    Claim plain = join(Mode.EXCLUSIVE);
    assertThat(ask(plain)).isEqualTo(QUEUED);

    raiseVersionAndRestart();

    assertThat(ask(plain)).isEqualTo(HELD);
  }

  @Test
  void aWaiterBehindReadersCannotBeAskedToHandOver() {
    raiseVersionAndRestart();
    var unused = join(Mode.READ);
    Claim plain = join(Mode.EXCLUSIVE);

    Outcome outcome =
        machine.apply(1, new Command.HandOver(NAME, plain.lease, machine.revision(), 0, "", 1000));

    assertThat(((Outcome.HandOverDecided) outcome).result())
        .isEqualTo(Outcome.HandOverResult.NOT_HELD);
  }

  static LongStream seeds() {
    return LongStream.range(0, 200);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void holdersKeepHoldingAndEveryWaiterGetsItsTurn(long seed) {
    Random random = new Random(seed);
    List<Claim> queue = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      queue.add(join(KINDS.get(random.nextInt(KINDS.size()))));
    }
    List<Claim> holders = new ArrayList<>(holders(queue));
    raiseVersionAndRestart();
    List<Claim> earlier = List.copyOf(holders);
    for (int i = 0; i < 3; i++) {
      queue.add(join(KINDS.get(random.nextInt(KINDS.size()))));
    }

    while (!queue.isEmpty()) {
      List<Claim> now = holders(queue);
      assertThat(now).isNotEmpty().containsAll(holders.isEmpty() ? now : holders);
      assertThat(now).filteredOn(one -> one.rule.mode() == Mode.PERMIT).hasSizeLessThan(3);
      for (Claim next : now) {
        boolean isShared = next.rule.mode() == Mode.READ || next.rule.mode() == Mode.PERMIT;
        for (Claim other : holders.contains(next) ? List.<Claim>of() : now) {
          boolean isYoungerEarlierPermit =
              other.rule.mode() == Mode.PERMIT
                  && other.lease > next.lease
                  && earlier.contains(other);
          assertThat(
                  other.equals(next)
                      || (isShared && other.rule.equals(next.rule))
                      || isYoungerEarlierPermit)
              .as("%s is granted beside %s", next, other)
              .isTrue();
        }
      }
      holders = new ArrayList<>(now);
      Claim done = holders.remove(random.nextInt(holders.size()));
      queue.remove(done);
      leave(done);
    }
  }

  private List<Claim> holders(List<Claim> queue) {
    return queue.stream().filter(claim -> ask(claim) == HELD).toList();
  }
}
