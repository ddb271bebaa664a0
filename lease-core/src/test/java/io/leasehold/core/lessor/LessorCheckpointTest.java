package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.LessorFixture.SlowRenewal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests recording and clearing checkpoints, and lease time. */
class LessorCheckpointTest {
  private static final Duration LONG_TTL = Duration.ofSeconds(60);
  private static final Duration TICK = Duration.ofMillis(100);

  private final LessorFixture bench = new LessorFixture();

  @Test
  void leaseNotRenewedForAnIntervalIsCheckpointed() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    Command.Checkpoint checkpoint = (Command.Checkpoint) bench.proposals.element().command();
    assertThat(checkpoint.remainingMillis().get(0))
        .isBetween(
            LONG_TTL.minus(LessorFixture.CHECKPOINT_INTERVAL).minus(TICK).toMillis(),
            LONG_TTL.minus(LessorFixture.CHECKPOINT_INTERVAL).toMillis() + 1);
    bench.commitNext();
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.minus(TICK.multipliedBy(2)));
    assertThat(bench.proposals).isEmpty();
    bench.pass(TICK.multipliedBy(3));
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void renewedLeaseNeedsNoCheckpoint() {
    bench.grant(1, LONG_TTL);
    for (int i = 0; i < 20; i++) {
      bench.pass(LessorFixture.CHECKPOINT_INTERVAL.minusMillis(200));
      assertThat(bench.renew(1)).isEqualTo(LONG_TTL.toMillis());
    }
    assertThat(bench.proposals).isEmpty();
  }

  @Test
  void refusedCheckpointIsTakenAgainSoon() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.refuseNext();
    bench.pass(Duration.ofSeconds(1).plus(TICK));
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void renewalOfCheckpointedLeaseWaitsForTheClearToCommit() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitNext();
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal renewal = bench.renewThroughLog(1);
    assertThat(renewal.result).isEqualTo("waiting");
    assertThat(bench.proposals).hasSize(1);
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("renewed");
    assertThat(bench.machine.leases().get(1).endMillis()).isZero();
    assertThat(bench.renew(1)).isEqualTo(LONG_TTL.toMillis());
  }

  @Test
  void failedClearingFailsTheRenewal() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitNext();
    SlowRenewal refused = bench.renewThroughLog(1);
    bench.refuseNext();
    assertThat(refused.result).isEqualTo("failed");
    SlowRenewal lost = bench.renewThroughLog(1);
    bench.loseNext();
    assertThat(lost.result).isEqualTo("failed");
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
  }

  @Test
  void inFlightCheckpointIsCommittedBeforeItsClear() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal renewal = bench.renewThroughLog(1);
    assertThat(bench.proposals).hasSize(2);
    assertThat(((Command.Checkpoint) bench.commitNextCommand()).remainingMillis().get(0))
        .isPositive();
    assertThat(((Command.Checkpoint) bench.commitNextCommand()).remainingMillis().get(0)).isZero();
    assertThat(renewal.result).isEqualTo("renewed");
    assertThat(bench.machine.leases().get(1).endMillis()).isZero();
  }

  @Test
  void leaseThatFallsDueDuringAClearIsCheckpointedAgainInTime() {
    bench.grant(1, LONG_TTL);
    while (bench.replicatedRemainingNanos(1) > LONG_TTL.toNanos() / 3) {
      bench.pass(TICK);
      bench.commitAll();
    }
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.pass(Duration.ofSeconds(2));
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("renewed");
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL);
    assertThat(bench.proposals).isNotEmpty();
  }

  @Test
  void leaseWhoseFirstClearingFailedIsCheckpointedInTimeAfterTheSecond() {
    bench.grant(1, LONG_TTL);
    while (bench.replicatedRemainingNanos(1) > LONG_TTL.toNanos() / 3) {
      bench.pass(TICK);
      bench.commitAll();
    }
    bench.renewThroughLog(1);
    bench.refuseNext();
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL);
    bench.commitAll();
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("renewed");
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    assertThat(bench.proposals).isNotEmpty();
  }

  @Test
  void renewalDuringAClearWaitsForItsOwnClear() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitNext();
    SlowRenewal first = bench.renewThroughLog(1);
    SlowRenewal second = bench.renewThroughLog(1);
    bench.commitNext();
    assertThat(first.result).isEqualTo("renewed");
    assertThat(second.result).isEqualTo("waiting");
    bench.commitNext();
    assertThat(second.result).isEqualTo("renewed");
  }

  @Test
  void renewalThatGoesThroughTheLogKeepsTheLeaseAliveMeanwhile() {
    bench.grant(1, Duration.ofSeconds(6));
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitNext();
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.pass(Duration.ofSeconds(3));
    assertThat(bench.proposals).hasSize(1);
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("renewed");
  }

  @Test
  void newLessorUsesTheCheckpointAndRenewalClearsIt() {
    bench.grant(1, LONG_TTL);
    for (int i = 0; i < 4; i++) {
      bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
      bench.commitAll();
    }
    long remaining = bench.replicatedRemainingNanos(1) / 1_000_000;
    assertThat(remaining).isBetween(38_000L, 40_001L);
    bench.changeLeader();
    assertThat(bench.lessor.remainingMillis(1, bench.clock.nanoTime()))
        .isBetween(remaining, remaining + LessorFixture.ELECTION_TIMEOUT.toMillis());
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("renewed");
  }

  @Test
  void leaseTimeIsNotProposedUntilItHasAdvanced() {
    LessorFixture hasty =
        new LessorFixture(
            LessorConfig.of(
                LessorFixture.ELECTION_TIMEOUT.toNanos(),
                LessorFixture.ELECTION_TIMEOUT.toNanos() / 2));
    hasty.grant(1, LONG_TTL);
    hasty.pass(LessorFixture.ELECTION_TIMEOUT.minus(TICK.multipliedBy(2)));
    hasty.commitAll();
    assertThat(hasty.machine.leases().ageing()).isEqualTo(1);
    assertThat(hasty.machine.leases().timeMillis()).isZero();
    hasty.changeLeader();
    hasty.pass(LessorFixture.ELECTION_TIMEOUT);
    assertThat(hasty.proposals).isEmpty();
    hasty.pass(LessorFixture.ELECTION_TIMEOUT.plus(TICK));
    hasty.commitAll();
    assertThat(hasty.machine.leases().timeMillis()).isPositive();
  }

  @Test
  void atMostOneLeaseTimeProposalIsInFlight() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitAll();
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.multipliedBy(4));
    assertThat(bench.proposals).hasSize(1);
    bench.refuseNext();
    bench.pass(Duration.ofSeconds(1).plus(TICK));
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void leaderChangeExtendsIdleLeaseByAtMostIntervalPlusElection() {
    bench.grant(1, LONG_TTL);
    long start = bench.clock.nanoTime();
    int changes = 5;
    for (int i = 0; i < changes; i++) {
      for (int tick = 0; tick < 70; tick++) {
        bench.pass(TICK);
        bench.commitAll();
      }
      bench.changeLeader();
    }
    while (bench.isAlive(1)) {
      bench.pass(TICK);
      bench.commitAll();
    }
    Duration life = Duration.ofNanos(bench.clock.nanoTime() - start);
    Duration perChange = LessorFixture.CHECKPOINT_INTERVAL.plus(LessorFixture.ELECTION_TIMEOUT);
    assertThat(life)
        .isBetween(
            LONG_TTL, LONG_TTL.plus(perChange.multipliedBy(changes)).plus(Duration.ofSeconds(1)));
  }

  @Test
  void checkpointBetweenTwoMillisecondsIsNeitherShortNorLong() {
    bench.pass(Duration.ofNanos(300_000));
    bench.changeLeader();
    bench.pass(Duration.ofNanos(200_000));
    bench.grant(1, LONG_TTL);
    long deadline = bench.clock.nanoTime() + LONG_TTL.toNanos();
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.minusMillis(1));
    bench.pass(Duration.ofNanos(1_700_000));
    bench.commitNext();

    // Lease time is recorded again at a full millisecond.
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.minusMillis(1));
    bench.pass(Duration.ofNanos(1_100_000));
    bench.commitNext();
    long left = deadline - bench.clock.nanoTime();
    assertThat(bench.replicatedRemainingNanos(1)).isBetween(left, left + 1_000_000);
  }

  private void checkpoint(long... leaseIds) {
    for (long leaseId : leaseIds) {
      bench.grant(leaseId, LONG_TTL);
    }
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitAll();
  }

  @Test
  void renewalsOfOneTickShareAClearing() {
    checkpoint(1, 2);
    List<SlowRenewal> renewals = List.of(new SlowRenewal(), new SlowRenewal(), new SlowRenewal());
    for (int i = 0; i < renewals.size(); i++) {
      bench.lessor.renewThroughLog(1 + i % 2, bench.clock.nanoTime(), renewals.get(i));
    }
    bench.tick();
    assertThat(bench.lessor.waiting()).isEqualTo(3);

    bench.commitNext();
    assertThat(renewals).extracting(renewal -> renewal.result).containsOnly("renewed");
    assertThat(bench.proposals).isEmpty();
    assertThat(bench.lessor.waiting()).isZero();
  }

  @Test
  void slowClearingPostponesTheNextCheckpointButNoExpiry() {
    checkpoint(1);
    bench.renewThroughLog(1);
    bench.apply(bench.proposals.remove().command());
    Duration ttl = LessorFixture.CHECKPOINT_INTERVAL.plusSeconds(1);
    bench.grant(2, ttl);

    bench.pass(ttl.plus(TICK));
    bench.commitAll();
    assertThat(bench.isAlive(2)).isFalse();
    assertThat(bench.replicatedRemainingNanos(1)).isEqualTo(LONG_TTL.toNanos());
  }

  @Test
  void renewalThatARevokeHasOvertakenFailsWithTheTerm() {
    checkpoint(1);
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.lessor.revoke(1, result -> {});
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("waiting");
    bench.changeLeader();
    assertThat(renewal.result).isEqualTo("failed");
  }
}
