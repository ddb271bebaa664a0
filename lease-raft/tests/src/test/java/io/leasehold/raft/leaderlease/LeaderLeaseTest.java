package io.leasehold.raft.leaderlease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.leaderlease.LeaderLease.Round;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {
  private static final long LENGTH = 600;
  private static final long ELECTION = 10_000;
  private static final long SHORT_WINDOW = 2_000;
  private static final long SHORT_LEASE = 1_600;
  private static final long LONG_WINDOW = 8_000;

  private final AtomicLong now = new AtomicLong(1_000);
  private final AtomicLong currentTerm = new AtomicLong(3);
  private final VoteWindow window = new VoteWindow(ELECTION);
  private final LeaderLease lease = new LeaderLease(now::get, currentTerm::get, true, window);

  @Test
  void leaseStartsWithARoundAndCountsFromItsSendTime() {
    lease.lead(3);
    assertThat(lease.isCertain(3)).isFalse();
    long sent = now.get();
    now.addAndGet(100);
    lease.confirm(new Round(3, sent, LENGTH));
    now.set(sent + LENGTH - 1);
    assertThat(lease.isCertain(3)).isTrue();
    now.set(sent + LENGTH);
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void leaseIsNeverValidIfClocksMayStop() {
    LeaderLease unused = new LeaderLease(now::get, currentTerm::get, false, window);
    unused.lead(3);
    unused.confirm(new Round(3, now.get(), LENGTH));
    assertThat(unused.isCertain(3)).isFalse();
  }

  @Test
  void lateResponseDoesNotShortenTheLease() {
    lease.lead(3);
    lease.confirm(new Round(3, 1_200, LENGTH));
    lease.confirm(new Round(3, 1_100, LENGTH));
    now.set(1_750);
    assertThat(lease.isCertain(3)).isTrue();
  }

  @Test
  void leaseIsValidOnlyForItsTerm() {
    lease.lead(3);
    lease.confirm(new Round(2, now.get(), LENGTH));
    assertThat(lease.isCertain(3)).isFalse();
    lease.confirm(new Round(3, now.get(), LENGTH));
    assertThat(lease.isCertain(2)).isFalse();
    assertThat(lease.isCertain(4)).isFalse();
  }

  @Test
  void leaseEndsWithLeadership() {
    lease.lead(3);
    lease.confirm(new Round(3, now.get(), LENGTH));
    lease.drop();
    assertThat(lease.isCertain(3)).isFalse();
    lease.confirm(new Round(3, now.get(), LENGTH));
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void leaseIsInvalidOnceTheMemberMovesToALaterTerm() {
    lease.lead(3);
    lease.confirm(new Round(3, now.get(), LENGTH));
    currentTerm.set(4); // it voted, and its lessor has not been notified yet
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void leaseReleasedForATransferStaysInvalidInThatTerm() {
    lease.lead(3);
    lease.confirm(new Round(3, now.get(), LENGTH));
    lease.giveUp();
    assertThat(lease.isCertain(3)).isFalse();
    now.addAndGet(1_000_000);
    lease.lead(3); // the transfer failed
    lease.confirm(new Round(3, now.get(), LENGTH));
    assertThat(lease.isCertain(3)).isFalse();
    currentTerm.set(5);
    lease.lead(5);
    lease.confirm(new Round(5, now.get(), LENGTH));
    assertThat(lease.isCertain(5)).isTrue();
  }

  @Test
  void leaseResumesWhenNoSuccessorWasNotified() {
    lease.lead(3);
    long term = lease.giveUp();
    lease.resume(term);
    assertThat(lease.isCertain(3)).isFalse();
    lease.confirm(new Round(3, now.get(), LENGTH));
    assertThat(lease.isCertain(3)).isTrue();
  }

  @Test
  void leaseStaysReleasedWhileASuccessorMayHaveBeenNotified() {
    lease.lead(3);
    lease.giveUp();
    long unsent = lease.giveUp();
    lease.resume(unsent);
    lease.confirm(new Round(3, now.get(), LENGTH));
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void unsentMessageOfAnEarlierTermDoesNotRestoreTheLease() {
    lease.lead(3);
    long unsent = lease.giveUp();
    currentTerm.set(5);
    lease.lead(5);
    lease.giveUp();
    lease.resume(unsent);
    lease.confirm(new Round(5, now.get(), LENGTH));
    assertThat(lease.isCertain(5)).isFalse();
  }

  @Test
  void leaseIsShorterThanTheAnnouncedVoteWindow() {
    lease.lead(3);
    assertThat(lease.begin(3)).isEqualTo(new Round(3, now.get(), SHORT_LEASE));
    assertThat(window.nanos()).isEqualTo(SHORT_WINDOW);
  }

  @Test
  void windowIsLongWhileTheShortLeaseOftenRunsOut() {
    lease.lead(3);
    renewAfter(SHORT_LEASE);
    renewAfter(SHORT_LEASE);
    assertThat(window.nanos()).as("a pause now and then").isEqualTo(SHORT_WINDOW);
    renewAfter(SHORT_LEASE);
    assertThat(lease.begin(3).leaseNanos()).isEqualTo(4 * SHORT_LEASE);
    assertThat(window.nanos()).isEqualTo(LONG_WINDOW);
    for (int round = 0; round < 20; round++) {
      assertThat(window.nanos()).isEqualTo(LONG_WINDOW);
      renewAfter(1);
    }
    lease.begin(3);
    assertThat(window.nanos()).isEqualTo(SHORT_WINDOW);
  }

  @Test
  void callersThatShareARoundCountItOnce() {
    lease.lead(3);
    for (int round = 0; round < 2; round++) {
      Round shared = lease.begin(3);
      now.addAndGet(SHORT_LEASE);
      for (int caller = 0; caller < 10; caller++) {
        lease.confirm(shared);
      }
    }
    lease.begin(3);
    assertThat(window.nanos()).isEqualTo(SHORT_WINDOW);
  }

  @Test
  void regularHeartbeatsRenewTheLeaseFromTheSendingOfAMajoritysOldest() {
    lease.lead(3);
    now.set(1_300);
    assertThat(List.of(heard("a", 3, 1_100), heard("a", 3, 1_150), heard("b", 2, 1_200)))
        .containsOnly(false);
    assertThat(lease.isCertain(3)).isFalse();

    assertThat(heard("b", 3, 1_200)).isTrue();
    now.set(1_150 + SHORT_LEASE - 1);
    assertThat(lease.isCertain(3)).isTrue();
    now.incrementAndGet();
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void regularHeartbeatsDoNotRestoreAReleasedLease() {
    lease.lead(3);
    lease.giveUp();
    heard("a", 3, now.get());
    heard("b", 3, now.get());
    assertThat(lease.isCertain(3)).isFalse();
  }

  @Test
  void quietTimesNeedNoRoundAndDoNotWidenTheWindow() {
    lease.lead(3);
    for (int beat = 1; beat <= 100; beat++) {
      heard("a", 3, now.addAndGet(ELECTION / 10));
      heard("b", 3, now.get());
      assertThat(lease.isRoundDue()).isFalse();
      if (beat % 10 == 0) {
        now.addAndGet(ELECTION / 20);
        assertThat(lease.isRoundDue()).isTrue();
        lease.confirm(lease.begin(3));
      }
    }
    assertThat(window.nanos()).isEqualTo(SHORT_WINDOW);
  }

  /** In a cluster of five. */
  private boolean heard(String follower, long term, long sentNanos) {
    return lease.acknowledged(
        follower, term, sentNanos, has -> Stream.of("a", "b", "c", "d").filter(has).count() >= 2);
  }

  private void renewAfter(long nanos) {
    now.addAndGet(nanos);
    lease.confirm(lease.begin(3));
  }
}
