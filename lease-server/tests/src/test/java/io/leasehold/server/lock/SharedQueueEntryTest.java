package io.leasehold.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests calls that cancel while their queue entry is being committed, or is shared with another
 * call of the same lease on any member.
 */
class SharedQueueEntryTest {
  private static final long LEASE = 1;
  private static final long OTHER = 9;
  private static final int RUNS = 400;
  private static final int STEPS = 120;

  private final FakeKeys keys = new FakeKeys();

  @Test
  void delayedDeleteOfACancelledWaitKeepsALaterCallsEntry() {
    assertThat(enter(OTHER)).isCompleted();
    LockWaiter leaver = waiter(LEASE);
    tryComplete(leaver.enter());
    keys.parks(true);
    leaver.leave();
    keys.parks(false);
    CompletableFuture<QueueHead> later = enter(LEASE);
    keys.delete("lock/9");
    keys.run();
    assertThat(later).isCompleted();
    keys.unpark();
    keys.run();
    assertThat(keys.get("lock/1")).isNotNull();
    assertThat(enter(OTHER)).isNotDone();
  }

  @Test
  void delayedDeleteAfterAMissedResponseKeepsALaterCallsEntry() {
    LockWaiter missed = waiter(LEASE);
    tryComplete(missed.enter());
    keys.parks(true);
    missed.release();
    keys.parks(false);
    assertThat(enter(LEASE)).isCompleted();
    keys.unpark();
    keys.run();
    assertThat(keys.get("lock/1")).isNotNull();
  }

  @Test
  void secondCallThatMissesItsResponseKeepsTheHoldersEntry() {
    assertThat(enter(LEASE)).isCompleted();
    LockWaiter missed = waiter(LEASE);
    tryComplete(missed.enter());
    missed.release();
    keys.run();
    assertThat(keys.get("lock/1")).isNotNull();
  }

  @Test
  void laterCallCancelledAtAcquisitionKeepsTheHoldersEntry() {
    assertThat(enter(OTHER)).isCompleted();
    CompletableFuture<QueueHead> holder = enter(LEASE);
    LockWaiter later = waiter(LEASE);
    CompletableFuture<QueueHead> missed = later.enter();
    keys.run();
    keys.delete("lock/9");
    keys.run();
    assertThat(holder).isCompleted();
    assertThat(missed).isCompleted();
    later.release();
    keys.run();
    assertThat(keys.get("lock/1")).isNotNull();
  }

  @Test
  void entryIsDeletedOnlyByTheCallThatWroteItLast() {
    assertThat(enter(OTHER)).isCompleted();
    LockWaiter earlier = waiter(LEASE);
    tryComplete(earlier.enter());
    LockWaiter later = waiter(LEASE);
    tryComplete(later.enter());
    earlier.leave();
    keys.run();
    assertThat(keys.get("lock/1")).isNotNull();
    later.leave();
    keys.run();
    assertThat(keys.get("lock/1")).isNull();
    assertThat(keys.watches()).isZero();
  }

  @Test
  void callsOfOneLeaseHaveOneTokenAndTheLastOnesValue() {
    assertThat(enter(OTHER)).isCompleted();
    CompletableFuture<QueueHead> one = keys.waiter(LEASE, "one").enter();
    keys.run();
    VersionedKeyValue taken = keys.get("lock/1");
    CompletableFuture<QueueHead> two = keys.waiter(LEASE, "two").enter();
    keys.run();
    keys.delete("lock/9");
    keys.run();
    assertThat(one.join().createRevision())
        .isEqualTo(two.join().createRevision())
        .isEqualTo(taken.createRevision());
    assertThat(keys.get("lock/1").value()).isEqualTo(ByteArray.utf8("two"));
  }

  @Test
  void entryCreatedAfterCancellationIsRemoved() {
    assertThat(enter(OTHER)).isCompleted();
    LockWaiter leaver = waiter(LEASE);
    keys.parks(true);
    CompletableFuture<QueueHead> entry = leaver.enter();
    keys.parks(false);
    leaver.leave();
    keys.run();
    keys.unpark();
    keys.run();
    assertThat(entry).isCancelled();
    assertThat(keys.get("lock/1")).isNull();
  }

  /**
   * A call that was granted the lock holds it until release, despite other calls, cancellations,
   * lost responses and late writes on any lease. With one lease per call, no orphaned queue entry
   * remains.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void holderKeepsItsEntryUnderRandomCancellations(boolean areLeasesShared) {
    int held = 0;
    for (long seed = 1; seed <= RUNS; seed++) {
      held += new Run(seed, areLeasesShared).all();
    }
    // Otherwise the runs would have shown nothing.
    assertThat(held).isGreaterThan(RUNS);
  }

  private static final class Run {
    private static final int SHARED_LEASES = 3;

    private final long seed;
    private final Random random;
    private final boolean areLeasesShared;
    private final FakeKeys space = new FakeKeys();
    private final List<LockWaiter> calls = new ArrayList<>();
    private final Set<Long> holders = new HashSet<>();
    private int held;

    Run(long seed, boolean areLeasesShared) {
      this.seed = seed;
      this.random = new Random(seed);
      this.areLeasesShared = areLeasesShared;
    }

    int all() {
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(12)) {
          case 0, 1 -> call();
          case 2 -> leave();
          case 3 -> unlock();
          case 4 -> space.parks(random.nextBoolean());
          case 5 -> space.unparkOne(random);
          default -> {
            space.tryRunOne();
            check();
          }
        }
      }
      space.parks(false);
      calls.forEach(LockWaiter::leave);
      space.unpark();
      space.run();
      check();
      if (!areLeasesShared) {
        assertThat(space.view().count(KeyBounds.prefix(ByteArray.EMPTY), space.view().revision()))
            .as("entries left with seed %d", seed)
            .isEqualTo(holders.size());
      }
      assertThat(space.watches()).as("seed %d", seed).isZero();
      return held;
    }

    private void call() {
      long lease = areLeasesShared ? 1 + random.nextInt(SHARED_LEASES) : calls.size() + 1;
      LockWaiter waiter = space.waiter(lease, "");
      boolean isThere = random.nextInt(3) > 0;
      calls.add(waiter);
      CompletableFuture<Void> unused =
          waiter
              .enter()
              .thenAccept(
                  entry -> {
                    if (isThere) {
                      holders.add(lease);
                      held++;
                    } else {
                      waiter.release();
                    }
                  });
    }

    private void leave() {
      if (!calls.isEmpty()) {
        calls.get(random.nextInt(calls.size())).leave();
      }
    }

    private void unlock() {
      holders.forEach(lease -> space.delete("lock/" + Long.toHexString(lease)));
      holders.clear();
    }

    private void check() {
      assertThat(holders).as("holders with seed %d", seed).hasSizeLessThan(2);
      for (long lease : holders) {
        assertThat(space.get("lock/" + Long.toHexString(lease)))
            .as("key of holder %d with seed %d", lease, seed)
            .isNotNull();
      }
    }
  }

  private LockWaiter waiter(long leaseId) {
    return keys.waiter(leaseId, "");
  }

  private CompletableFuture<QueueHead> enter(long leaseId) {
    CompletableFuture<QueueHead> entry = waiter(leaseId).enter();
    keys.run();
    return entry;
  }

  /** Answers all requests; the queue entry's outcome is checked later. */
  private void tryComplete(CompletableFuture<QueueHead> entry) {
    assertThat(entry).isNotNull();
    keys.run();
  }
}
