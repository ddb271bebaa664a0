package io.leasehold.raft.leaderlease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LeaderStickinessTest {
  private static final long WINDOW = 800;

  private final AtomicLong now = new AtomicLong(5_000);
  private final LeaderStickiness stickiness = new LeaderStickiness(now::get, WINDOW);

  @Test
  void justStartedMemberNeitherGrantsNorRequestsVotes() {
    now.addAndGet(WINDOW - 1);
    assertThat(consider(false)).isFalse();
    assertThat(stickiness.mayAskForVotes(8, false)).isFalse();
    now.addAndGet(1);
    assertThat(consider(false)).isTrue();
    assertThat(stickiness.mayAskForVotes(8, false)).isTrue();
  }

  @Test
  void leaderIsAssumedAliveForTheWindowAfterItsMessage() {
    now.addAndGet(10 * WINDOW);
    stickiness.leaderContacted(3, WINDOW);
    now.addAndGet(WINDOW - 1);
    assertThat(consider(false)).isFalse();
    assertThat(stickiness.mayAskForVotes(8, false)).isFalse();
    now.addAndGet(1);
    assertThat(consider(false)).isTrue();
  }

  @Test
  void theWindowIsTheOneThatTheLeaderNames() {
    now.addAndGet(10 * WINDOW);
    stickiness.leaderContacted(3, WINDOW / 4);
    assertThat(stickiness.nanosToVote()).isEqualTo(WINDOW / 4);
    now.addAndGet(WINDOW / 4 - 1);
    assertThat(consider(false)).isFalse();
    now.addAndGet(1);
    assertThat(consider(false)).isTrue();
  }

  /** The leader may still hold a lease that rests on the longer one. */
  @Test
  void aShorterWindowDoesNotEndALongerOne() {
    now.addAndGet(10 * WINDOW);
    stickiness.leaderContacted(3, WINDOW);
    now.addAndGet(1);
    stickiness.leaderContacted(3, WINDOW / 4);
    assertThat(stickiness.nanosToVote()).isEqualTo(WINDOW - 1);
    now.addAndGet(WINDOW - 2);
    assertThat(consider(false)).isFalse();
    assertThat(stickiness.mayAskForVotes(8, false)).isFalse();
    now.addAndGet(1);
    assertThat(consider(false)).isTrue();
  }

  @Test
  void deposedLeaderIsIgnored() {
    stickiness.leaderContacted(3, WINDOW);
    now.addAndGet(WINDOW);
    stickiness.leaderContacted(2, WINDOW);
    assertThat(consider(false)).isTrue();
  }

  /** One follower that has lost its connections must not depose it. */
  @Test
  void leaderRejectsVotesWhileItsLeadershipIsConfirmed() {
    now.addAndGet(WINDOW);
    stickiness.leadershipProven(WINDOW / 4);
    now.addAndGet(WINDOW / 4 - 1);
    assertThat(consider(false)).isFalse();
    assertThat(consider(true)).isTrue();
    now.addAndGet(1);
    assertThat(consider(false)).isTrue();
  }

  @Test
  void voteForALeadershipTransferBypassesStickiness() {
    stickiness.leaderContacted(3, WINDOW);
    assertThat(consider(true)).isTrue();
  }

  @Test
  void appointmentOutlastsASlowWriteOfTheVote() {
    stickiness.leaderContacted(3, WINDOW);
    assertThat(stickiness.isSuccessor(8, false)).isFalse();
    stickiness.appointedSuccessor(7);
    assertThat(stickiness.isSuccessor(8, true)).isFalse();
    assertThat(stickiness.isSuccessor(9, false)).isFalse();
    assertThat(stickiness.isSuccessor(8, false)).isTrue();
    assertThat(stickiness.mayAskForVotes(8, false)).isTrue();
    now.addAndGet(100 * WINDOW);
    stickiness.leaderContacted(3, WINDOW);
    assertThat(stickiness.isSuccessor(8, false)).isTrue();
    assertThat(stickiness.mayAskForVotes(9, false)).isFalse();
  }

  @Test
  void leaderMessageWaitsForAVoteInProgress() throws Exception {
    now.addAndGet(WINDOW);
    CountDownLatch voting = new CountDownLatch(1);
    CountDownLatch mayGrant = new CountDownLatch(1);
    AtomicBoolean granted = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      Future<?> vote =
          threads.submit(
              () ->
                  stickiness.considerVote(
                      false,
                      () -> {
                        voting.countDown();
                        await(mayGrant);
                        granted.set(true);
                        return true;
                      }));
      assertThat(voting.await(10, TimeUnit.SECONDS)).isTrue();
      Future<Boolean> answered =
          threads.submit(
              () -> {
                stickiness.leaderContacted(4, WINDOW);
                return granted.get();
              });
      mayGrant.countDown();
      assertThat(answered.get(10, TimeUnit.SECONDS)).as("granted before the answer").isTrue();
      vote.get(10, TimeUnit.SECONDS);
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * The promise the leader lease rests on: once a message of the leader is being handled, no vote
   * is granted any more. Many rounds of one voter against one leader, started together.
   */
  @Test
  void noVoteIsGrantedAfterALeadersMessage() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    AtomicInteger broken = new AtomicInteger();
    try {
      for (int round = 0; round < 3_000; round++) {
        AtomicLong time = new AtomicLong();
        LeaderStickiness raced = new LeaderStickiness(time::get, WINDOW);
        time.set(WINDOW); // votes are allowed until a leader's message arrives
        AtomicBoolean acknowledged = new AtomicBoolean();
        CountDownLatch start = new CountDownLatch(1);
        Future<?> leader =
            threads.submit(
                () -> {
                  await(start);
                  raced.leaderContacted(1, WINDOW);
                  acknowledged.set(true);
                });
        Future<?> voter =
            threads.submit(
                () -> {
                  await(start);
                  raced.considerVote(
                      false,
                      () -> {
                        if (acknowledged.get()) {
                          broken.incrementAndGet();
                        }
                        return true;
                      });
                });
        start.countDown();
        leader.get(10, TimeUnit.SECONDS);
        voter.get(10, TimeUnit.SECONDS);
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(broken).hasValue(0);
  }

  private boolean consider(boolean transfer) {
    return stickiness.considerVote(transfer, () -> true) != null;
  }

  private static void await(CountDownLatch latch) {
    try {
      if (!latch.await(10, TimeUnit.SECONDS)) {
        throw new AssertionError("nobody released the latch");
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
