package io.leasehold.server.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockWaiterTest {

  private final FakeKeys keys = new FakeKeys();

  @Test
  void freeLockIsTakenAtOnceAndItsTokenIsTheRevision() {
    QueueHead entry = settled(enter(0xabc)).join();
    assertThat(entry.key()).isEqualTo(ByteArray.utf8("lock/abc"));
    assertThat(entry.createRevision()).isEqualTo(entry.revision()).isEqualTo(2);
    assertThat(keys.claims().size()).isZero();
  }

  @Test
  void secondWaiterAcquiresWhenTheFirstKeyIsDeleted() {
    QueueHead first = settled(enter(1)).join();
    CompletableFuture<QueueHead> second = settled(enter(2));
    assertThat(second).isNotDone();
    keys.delete("lock/1");
    QueueHead next = settled(second).join();
    assertThat(next.createRevision()).isGreaterThan(first.createRevision());
    assertThat(keys.claims().size()).isZero();
  }

  @Test
  void sameLeaseIsTheSameHolder() {
    QueueHead first = settled(enter(1)).join();
    QueueHead again = settled(enter(1)).join();
    assertThat(again.createRevision()).isEqualTo(first.createRevision());
  }

  @Test
  void atTheMemoryLimitOnlyACallWhoseKeyIsQueuedIsAdmitted() {
    join(1);
    keys.lease(2);
    keys.put("lock/2", "", 2);
    keys.claims().memory().take(MemoryPlan.CURRENT.lockBytes());

    assertThatThrownBy(settled(enter(3))::join).hasMessageContaining("memory limit");
    assertThat(keys.get("lock/3")).isNull();
    CompletableFuture<QueueHead> repeated = settled(enter(2));
    assertThat(repeated).isNotDone();
    keys.delete("lock/1");
    assertThat(settled(repeated)).isCompleted();
  }

  @Test
  void repeatedCallsAreRefusedAtTwiceTheMemoryLimit() {
    join(1);
    join(2);
    keys.claims().memory().take(2 * MemoryPlan.CURRENT.lockBytes());

    assertThatThrownBy(settled(enter(2))::join).hasMessageContaining("memory limit");
    assertThat(keys.get("lock/2")).isNotNull();
  }

  @Test
  void releaseWakesOnlyTheNextWaiter() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    CompletableFuture<QueueHead> third = settled(enter(3));
    keys.delete("lock/1");
    assertThat(settled(second)).isDone();
    assertThat(third).isNotDone();
    keys.delete("lock/2");
    assertThat(settled(third)).isDone();
  }

  @Test
  void removingAMiddleEntryDoesNotGrantTheLock() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    CompletableFuture<QueueHead> third = settled(enter(3));
    keys.delete("lock/2");
    keys.run();
    assertThatThrownBy(second::join).hasMessageContaining("session is expired");
    assertThat(third).isNotDone();
    keys.delete("lock/1");
    assertThat(settled(third)).isDone();
  }

  @Test
  void waiterWhoseLeaseEndsIsNotifiedAtOnce() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    keys.end(2);
    assertThatThrownBy(settled(second)::join).hasMessageContaining("mutex: session is expired");
    assertThat(keys.claims().size()).isZero();
  }

  @Test
  void waiterWhoseKeyWasDeletedFailsWithSessionExpired() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    // Both happen before any waiter is notified.
    keys.delete("lock/2");
    keys.delete("lock/1");
    assertThatThrownBy(settled(second)::join).hasMessageContaining("session is expired");
  }

  @Test
  void waiterWhoseKeyWasRecreatedFailsWithSessionExpired() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    keys.delete("lock/2");
    keys.put("lock/2", "", 2);
    keys.delete("lock/1");
    assertThatThrownBy(settled(second)::join).hasMessageContaining("session is expired");
  }

  @Test
  void lastWaiterWaitsOnlyForItsPredecessor() {
    join(9);
    join(1);
    CompletableFuture<QueueHead> third = settled(enter(5));
    keys.delete("lock/9");
    keys.run();
    assertThat(third).isNotDone();
    keys.delete("lock/1");
    assertThat(settled(third)).isDone();
  }

  @Test
  void nextWaiterAcquiresWhenTheHoldersLeaseEnds() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    keys.end(1);
    assertThat(settled(second)).isDone();
  }

  @Test
  void waiterThatMayNoLongerReadTheQueueFailsAndLeavesIt() {
    join(1);
    CompletableFuture<QueueHead> second = settled(enter(2));
    keys.refuseWatches(Status.PERMISSION_DENIED);
    keys.delete("lock/1");
    assertThatThrownBy(settled(second)::join).hasMessageContaining("PERMISSION_DENIED");
    assertThat(keys.get("lock/2")).isNull();
  }

  @Test
  void unknownLeaseIsRefused() {
    CompletableFuture<QueueHead> entry =
        new LockWaiter(keys, ByteArray.utf8("lock"), 77, ByteArray.EMPTY, Status.ABORTED).enter();
    assertThatThrownBy(settled(entry)::join).hasMessageContaining("requested lease not found");
  }

  @Test
  void negativeLeaseHasASignInItsKey() {
    assertThat(settled(enter(-255)).join().key()).isEqualTo(ByteArray.utf8("lock/-ff"));
  }

  @Test
  void leavingRemovesTheQueueEntry() {
    join(1);
    LockWaiter leaver = keys.waiter(2, "");
    CompletableFuture<QueueHead> second = settled(leaver.enter());
    leaver.leave();
    keys.run();
    assertThat(second).isCancelled();
    assertThat(keys.claims().size()).isZero();
    assertThat(keys.get("lock/2")).isNull();
  }

  @Test
  void leavingBeforeTheEntryIsConfirmedRemovesIt() {
    LockWaiter leaver = keys.waiter(2, "");
    CompletableFuture<QueueHead> entry = leaver.enter();
    leaver.leave();
    keys.run();
    assertThat(entry).isCancelled();
    assertThat(keys.get("lock/2")).isNull();
  }

  @Test
  void candidateThatComesAgainPublishesItsNewValue() {
    assertThat(settled(keys.waiter(1, "old").enter())).isCompleted();
    assertThat(settled(keys.waiter(1, "new").enter())).isCompleted();
    assertThat(keys.get("lock/1").value()).isEqualTo(ByteArray.utf8("new"));
  }

  /** Any order of arrivals, ends and departures: never two holders, and no waiter starves. */
  @Test
  void queueHasOneHolderAtATimeWhateverHappens() {
    for (long seed = 1; seed <= 200; seed++) {
      Random random = new Random(seed);
      FakeKeys space = new FakeKeys();
      List<CompletableFuture<QueueHead>> entries = new ArrayList<>();
      List<Long> leases = new ArrayList<>();
      for (int step = 0; step < 60; step++) {
        int choice = random.nextInt(10);
        if (choice < 4) {
          long lease = entries.size() + 1L;

          leases.add(lease);
          entries.add(space.waiter(lease, "").enter());
        } else if (choice < 6 && !leases.isEmpty()) {
          space.end(leases.remove(random.nextInt(leases.size())));
        } else if (choice < 9) {
          for (int i = random.nextInt(6); i > 0; i--) {
            space.tryRunOne();
          }
        } else {
          space.put("lock/x" + step, "", 0);
          space.delete("lock/x" + step);
        }
      }
      // Every live waiter gets the lock once its predecessors have ended.
      while (true) {
        space.run();
        List<Long> holders = new ArrayList<>();
        for (long lease : leases) {
          CompletableFuture<QueueHead> entry = entries.get((int) lease - 1);
          assertThat(entry.isCompletedExceptionally())
              .as("seed %d, lease %d", seed, lease)
              .isFalse();
          if (entry.isDone()) {
            holders.add(lease);
          }
        }
        if (leases.isEmpty()) {
          break;
        }
        assertThat(holders).as("seed %d", seed).hasSize(1);
        leases.remove(holders.get(0));
        space.end(holders.get(0));
      }
      assertThat(entries).as("seed %d", seed).allSatisfy(entry -> assertThat(entry).isDone());
      assertThat(space.watches()).as("seed %d", seed).isZero();
    }
  }

  @Test
  void leavingBeforeEnteringCreatesNoEntry() {
    LockWaiter waiter = keys.waiter(1, "");
    waiter.leave();
    assertThat(settled(waiter.enter())).isCancelled();
    assertThat(keys.get("lock/1")).isNull();
  }

  @Test
  void releasedEntryPassesTheLockToTheNextWaiter() {
    LockWaiter waiter = keys.waiter(1, "");
    assertThat(settled(waiter.enter())).isCompleted();
    CompletableFuture<QueueHead> second = settled(enter(2));
    waiter.release();
    assertThat(settled(second)).isDone();
  }

  @Test
  void recreatedEntryIsNotReleased() {
    LockWaiter waiter = keys.waiter(1, "");
    assertThat(settled(waiter.enter())).isCompleted();
    keys.delete("lock/1");
    QueueHead later = settled(enter(1)).join();
    waiter.release();
    keys.run();
    assertThat(keys.view().get(later.key(), keys.view().revision())).isNotNull();
  }

  private CompletableFuture<QueueHead> enter(long leaseId) {
    return keys.waiter(leaseId, "").enter();
  }

  /** Runs all that is queued, and returns the entry. */
  private CompletableFuture<QueueHead> settled(CompletableFuture<QueueHead> entry) {
    keys.run();
    return entry;
  }

  private void join(long leaseId) {
    var unused = settled(enter(leaseId));
  }
}
