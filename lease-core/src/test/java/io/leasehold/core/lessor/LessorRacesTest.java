package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.log.ProposalResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests that meet a grant, a removal or a demotion that is still in progress. */
final class LessorRacesTest {

  private static final Duration TTL = Duration.ofSeconds(4);

  private final LessorFixture bench = new LessorFixture();

  @Test
  void renewalDuringAGrantWaitsForTheDeadline() {
    LessorFixture.SlowRenewal renewal = new LessorFixture.SlowRenewal();
    long now = bench.clock.nanoTime();
    bench.grantSlowly(
        1,
        TTL,
        () -> {
          assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
          assertThat(bench.lessor.remainingMillis(1, now)).isEqualTo(Lessor.WAITS_FOR_LOG);
          bench.lessor.renewThroughLog(1, now, renewal);
          assertThat(bench.lessor.tick(now) - now)
              .as("time to the next tick")
              .isLessThanOrEqualTo(1_000_000);
          assertThat(renewal.result).isEqualTo("waiting");
        });
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("renewed");
  }

  @Test
  void revokeDuringAGrantIsProposedOnlyOnceItBlocksRenewals() {
    bench.grantSlowly(
        1,
        TTL,
        () -> {
          bench.lessor.revoke(1, result -> {});
          bench.tick();
          assertThat(bench.proposals).isEmpty();
        });
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void revokeThatIsRefusedDuringAGrantLeavesTheLeaseRenewable() {
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.grantSlowly(1, TTL, bench::refuseNext);
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    assertThat(bench.lessor.waiting()).as("pending revokes").isZero();
  }

  @Test
  void revokeThatIsPostponedByAGrantAndThenRefusedLeavesTheLeaseRenewable() {
    bench.grantSlowly(
        1,
        TTL,
        () -> {
          bench.lessor.revoke(1, result -> {});
          bench.tick();
        });
    bench.refuseNext();
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    bench.pass(TTL.plusSeconds(1));
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void leaseThatIsBeingRemovedIsNotFound() {
    bench.grant(1, TTL);
    LessorFixture.SlowRenewal earlier = bench.renewThroughLog(1);
    LessorFixture.Proposal clearing = bench.proposals.remove();
    clearing.callback().complete(new ProposalResult.Applied(1, bench.apply(clearing.command())));
    bench.machine.leases().get(1).markGone();
    assertThat(bench.renew(1)).isEqualTo(Lessor.NOT_FOUND);
    assertThat(bench.renewThroughLog(1).result).isEqualTo("not found");
    assertThat(earlier.result).isEqualTo("not found");
  }

  @Test
  void commitsAfterADemotionAcknowledgeNoRenewal() {
    bench.grant(1, TTL);
    LessorFixture.SlowRenewal renewal = bench.renewThroughLog(1);
    bench.lessor.revoke(2, result -> {});
    bench.tick();
    bench.lessor.demote();
    bench.tick();
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("failed");
    assertThat(bench.lessor.remainingMillis(1, bench.clock.nanoTime()))
        .isEqualTo(Lessor.NOT_LEADING);
  }

  @Test
  void callerDoesNotWaitWithoutAPendingRevoke() {
    bench.grant(1, TTL);
    List<Long> decided = new ArrayList<>();
    bench.grantSlowly(
        2,
        TTL,
        () -> {
          LongStream.of(1, 2, 3)
              .forEach(id -> bench.lessor.whenRevokeDecided(id, () -> decided.add(id)));
          bench.tick();
        });
    assertThat(decided).containsExactly(1L, 2L, 3L);
  }

  @Test
  void expiryThatIsCommittedInALaterTermCountsAsFenced() {
    bench.grant(1, TTL);
    bench.pass(TTL.plusSeconds(1));
    LessorFixture.Proposal expiry = bench.proposals.remove();
    expiry
        .callback()
        .complete(new ProposalResult.Applied(1, bench.machine.apply(2, expiry.command())));
    bench.tick();
    assertThat(bench.fencedLeases).isEqualTo(1);
    assertThat(bench.latenesses).isEmpty();
    assertThat(bench.isAlive(1)).isTrue();
  }

  @Test
  void refusalOfOneRevokeDuringAGrantKeepsTheMarkOfAnother() {
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.grantSlowly(
        1,
        TTL,
        () -> {
          bench.lessor.revoke(1, result -> {});
          bench.refuseNext();
        });
    assertThat(bench.renew(1))
        .as("while the second revoke is in the log")
        .isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.refuseNext();
    bench.pass(TTL.plusSeconds(1));
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void revokeThatArrivesBeforeAnEarlierOneIsDecidedKeepsTheMark() {
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.grantSlowly(
        1,
        TTL,
        () -> {
          bench.refuseFirst();
          bench.lessor.revoke(1, result -> {});
          bench.tick();
        });
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.refuseNext();
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    assertThat(bench.lessor.waiting()).isZero();
  }

  @Test
  void clearingThatIsFencedFailsItsRenewal() {
    bench.grant(1, TTL);
    LessorFixture.SlowRenewal renewal = bench.renewThroughLog(1);
    LessorFixture.Proposal clearing = bench.proposals.remove();
    clearing
        .callback()
        .complete(new ProposalResult.Applied(1, bench.machine.apply(2, clearing.command())));
    bench.tick();
    assertThat(renewal.result).isEqualTo("failed");
  }

  /** Rule S1: a renewal whose compare-and-set loses to an earlier renewal must try again. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewalIsNotLostToAConcurrentOne(boolean isThroughLog) throws InterruptedException {
    bench.grant(1, TTL);
    Lease lease = bench.machine.leases().get(1);
    Lessor lessor = bench.lessor;
    AtomicInteger rivalRenewals = new AtomicInteger();
    Thread rival =
        new Thread(
            () -> {
              while (!Thread.currentThread().isInterrupted()) {
                lessor.renew(1, Lease.deadlineNanos(lease.word()) - TTL.toNanos() + 100);
                rivalRenewals.incrementAndGet();
              }
            });
    rival.start();
    try {
      for (int i = 0; i < 20_000 || rivalRenewals.get() < 2_000_000; i++) {
        // So far ahead that the rival's small steps cannot reach it.
        long now = Lease.deadlineNanos(lease.word()) + Duration.ofSeconds(10).toNanos();
        if (isThroughLog) {
          lessor.renewThroughLog(1, now, answer -> {});
          bench.tick();
          bench.commitAll();
        } else {
          lessor.renew(1, now);
        }
        assertThat(Lease.deadlineNanos(lease.word()) - now).isGreaterThanOrEqualTo(TTL.toNanos());
      }
    } finally {
      rival.interrupt();
      rival.join();
    }
  }
}
