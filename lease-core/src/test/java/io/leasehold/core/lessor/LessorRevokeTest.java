package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.lessor.LessorFixture.SlowRenewal;
import io.leasehold.core.log.ProposalResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests client revokes and their effect on renewals. */
class LessorRevokeTest {
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration LONG_TTL = Duration.ofSeconds(60);
  private static final Duration TICK = Duration.ofMillis(100);

  private final LessorFixture bench = new LessorFixture();

  @Test
  void revokeOfUnknownOutcomeIsNotRetriedOnAReusedId() {
    bench.grant(1, TTL);
    bench.pass(TTL.plus(TICK));
    LessorFixture.Proposal expiry = bench.proposals.element();
    bench.apply(expiry.command());
    bench.grant(1, LONG_TTL);
    bench.loseNext();
    bench.pass(Duration.ofSeconds(1));
    bench.commitAll();
    assertThat(bench.isAlive(1)).isTrue();
  }

  /** A client may know of the end and take the ID again before the lessor has its answers. */
  @Test
  void leaseThatTakesTheIdOfAnExpiredOneIsRenewedAndExpires() {
    bench.grant(1, TTL);
    bench.pass(TTL.plus(TICK));
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    List<LessorFixture.Proposal> unanswered = List.copyOf(bench.proposals);
    assertThat(unanswered).hasSize(2);
    bench.proposals.clear();
    List<Outcome> outcomes = new ArrayList<>();
    unanswered.forEach(proposal -> outcomes.add(bench.apply(proposal.command())));
    bench.apply(new Command.Grant(1, TTL.toMillis()));
    for (int i = 0; i < unanswered.size(); i++) {
      unanswered.get(i).callback().complete(new ProposalResult.Applied(i, outcomes.get(i)));
    }
    bench.tick();
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    bench.pass(TTL.plus(TICK));
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  /** It could end the next lease of that ID: that is granted when a client knows of the end. */
  @Test
  void refusedExpiryIsNotRepeatedWhileAClientRevokesTheLease() {
    bench.grant(1, TTL);
    bench.pass(TTL.plus(TICK));
    bench.refuseNext();
    bench.lessor.revoke(1, result -> {});
    bench.pass(TICK);
    assertThat(bench.proposals).hasSize(1);
    bench.refuseNext();
    bench.pass(TICK);
    assertThat(bench.proposals).hasSize(1);
    bench.commitNext();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void answerThatComesAfterDemotionTouchesNoLeaseOfTheNextLessor() {
    bench.grant(1, LONG_TTL);
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    Lessor former = bench.lessor;
    bench.changeLeader(
        () -> {
          bench.lessor.revoke(1, result -> {});
          bench.tick();
          bench.refuseFirst();
          former.tick(bench.clock.nanoTime());
        });
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
  }

  @Test
  void revokeBeforeTheGrantIsAppliedAlsoBlocksRenewals() {
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.grant(1, LONG_TTL);
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("not found");
  }

  @Test
  void rejectedRevokeBeforeTheGrantIsAppliedKeepsTheLease() {
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.grant(1, LONG_TTL);
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.refuseNext();
    assertThat(bench.renew(1)).isEqualTo(LONG_TTL.toMillis());
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("renewed");
  }

  @Test
  void requestedRevokeHoldsRenewalsUntilTheLogAnswered() {
    bench.grant(1, TTL);
    List<ProposalResult> results = new ArrayList<>();
    bench.lessor.revoke(1, results::add);
    bench.tick();
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    assertThat(bench.lessor.remainingMillis(1, bench.clock.nanoTime()))
        .isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal renewal = bench.renewThroughLog(1);
    List<String> settled = new ArrayList<>();
    bench.lessor.whenRevokeDecided(1, () -> settled.add("settled"));
    bench.tick();
    assertThat(settled).isEmpty();
    bench.commitNext();
    assertThat(renewal.result).isEqualTo("not found");
    assertThat(settled).containsExactly("settled");
    assertThat(results)
        .singleElement()
        .isInstanceOfSatisfying(
            ProposalResult.Applied.class,
            applied -> assertThat(applied.outcome()).isEqualTo(new Outcome.Revoked(1, 1)));
  }

  @Test
  void rejectedRevokeKeepsTheLease() {
    bench.grant(1, TTL);
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.refuseNext();
    bench.commitAll(); // the renewal goes through the log, whatever the lease carries
    assertThat(renewal.result).isEqualTo("renewed");
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    bench.pass(TTL.plus(TICK));
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void revokeRejectedByAnAlarmKeepsTheLease() {
    bench.grant(1, TTL);
    bench.apply(new Command.SetAlarm(1, Alarm.CORRUPT, true));
    List<ProposalResult> results = new ArrayList<>();
    bench.lessor.revoke(1, results::add);
    bench.tick();
    SlowRenewal renewal = bench.renewThroughLog(1);
    bench.commitAll();
    assertThat(results)
        .singleElement()
        .isInstanceOfSatisfying(
            ProposalResult.Applied.class,
            applied ->
                assertThat(applied.outcome())
                    .isEqualTo(new Outcome.KeysRefused(KeyRefusal.CORRUPT, 1)));
    assertThat(renewal.result).isEqualTo("renewed");
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    bench.pass(TTL.plus(TICK));
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void refusedRevokeOfALeaseThatFellDueMeanwhileStillLetsItExpire() {
    bench.grant(1, TTL);
    bench.lessor.revoke(1, result -> {});
    bench.pass(TTL.plus(TICK));
    bench.refuseNext();
    bench.pass(TICK);
    assertThat(bench.proposals).hasSize(1);
    bench.commitNext();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void revokeOfUnknownOutcomeIsRetried() {
    bench.grant(1, LONG_TTL);
    List<ProposalResult> results = new ArrayList<>();
    bench.lessor.revoke(1, results::add);
    bench.tick();
    bench.loseNext();
    assertThat(results).singleElement().isInstanceOf(ProposalResult.Unknown.class);
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.pass(TICK);
    bench.commitAll();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void rejectedRevokeDoesNotUnblockRenewalsWhileAnotherIsPending() {
    bench.grant(1, TTL);
    bench.lessor.revoke(1, result -> {});
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.refuseNext();
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.commitAll();
    assertThat(bench.renew(1)).isEqualTo(Lessor.NOT_FOUND);
  }

  @Test
  void leaseWhoseRenewalsHaveStoppedIsNeitherRenewedNorMissingUntilItExpires() {
    bench.grant(1, TTL);
    bench.machine.leases().get(1).stopRenewals();
    bench.pass(TTL.minus(TICK));
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    LessorFixture.SlowRenewal renewal = bench.renewThroughLog(1);
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("waiting");
    assertThat(bench.isAlive(1)).isTrue();
    bench.pass(TICK.multipliedBy(2));
    bench.commitAll();
    assertThat(renewal.result).isEqualTo("not found");
  }

  @Test
  void pendingRevokeOfADueLeaseDelaysNoOtherExpiry() {
    bench.grant(1, TTL);
    bench.grant(2, TTL.plus(TICK));
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.proposals.clear();
    bench.pass(TTL.plus(TICK.multipliedBy(2)));
    bench.commitAll();
    assertThat(bench.isAlive(2)).isFalse();
  }

  @Test
  void revokeThatWaitsInTheInboxFailsWithTheTerm() {
    bench.grant(1, TTL);
    List<ProposalResult> results = new ArrayList<>();
    bench.lessor.revoke(1, results::add);
    bench.changeLeader();
    assertThat(results)
        .containsExactly(new ProposalResult.Rejected(ProposalResult.Rejection.NOT_LEADER));
  }
}
