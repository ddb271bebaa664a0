package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lease.Renewer;
import io.leasehold.core.lessor.LessorFixture.SlowRenewal;
import io.leasehold.core.log.ProposalResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lease deadlines, the proposal of expiries, and promotion and demotion. */
class LessorTest {
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration LONG_TTL = Duration.ofSeconds(60);
  private static final Duration TICK = Duration.ofMillis(100);

  private final LessorFixture bench = new LessorFixture();

  @Test
  void leaseEndsAtItsDeadlineAndNotBefore() {
    bench.grant(1, TTL);
    bench.pass(TTL.minusMillis(1));
    assertThat(bench.proposals).isEmpty();
    bench.pass(Duration.ofMillis(2));
    assertThat(bench.proposals).hasSize(1);
    Command.Revoke revoke = (Command.Revoke) bench.proposals.element().command();
    assertThat(revoke.cause()).isEqualTo(RevokeCause.EXPIRED);
    assertThat(revoke.fenceTerm()).isEqualTo(1);
    bench.commitNext();
    assertThat(bench.isAlive(1)).isFalse();
    assertThat(bench.latenesses).hasSize(1).allMatch(nanos -> nanos >= 0);
  }

  @Test
  void renewalPostponesExpiry() {
    bench.grant(1, TTL);
    for (int i = 0; i < 10; i++) {
      bench.pass(Duration.ofSeconds(3));
      assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    }
    bench.pass(TTL.minusMillis(1));
    assertThat(bench.proposals).isEmpty();
    bench.pass(TICK);
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void tickReturnsTheNextDeadline() {
    bench.grant(1, TTL);
    bench.pass(TTL.minusMillis(30));
    long next = bench.lessor.tick(bench.clock.nanoTime());
    assertThat(next - bench.clock.nanoTime())
        .isBetween(Duration.ofMillis(30).toNanos(), Duration.ofMillis(30).toNanos() + 8);
  }

  @Test
  void longestTtlNeitherOverflowsNorExpires() {
    bench.grant(1, Duration.ofMillis(Command.TTL_MAX_MILLIS));
    bench.pass(Duration.ofSeconds(1));
    assertThat(bench.renew(1)).isEqualTo(Command.TTL_MAX_MILLIS);
    assertThat(bench.lessor.remainingMillis(1, bench.clock.nanoTime()))
        .isBetween(Command.TTL_MAX_MILLIS - 1, Command.TTL_MAX_MILLIS);
    bench.changeLeader();
    bench.pass(Duration.ofSeconds(1));
    assertThat(bench.renew(1)).isNotNegative();
    assertThat(bench.proposals).isEmpty();
  }

  @Test
  void unknownLeaseIsNotFound() {
    assertThat(bench.renew(42)).isEqualTo(Lessor.NOT_FOUND);
    assertThat(bench.lessor.remainingMillis(42, bench.clock.nanoTime()))
        .isEqualTo(Lessor.NOT_FOUND);
    assertThat(bench.renewThroughLog(42).result).isEqualTo("not found");
  }

  @Test
  void expiredLeaseIsNeverRenewedWhileItsRevokeIsUnderWay() {
    bench.grant(1, TTL);
    bench.pass(TTL.plus(TICK));
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    SlowRenewal waiting = bench.renewThroughLog(1);
    assertThat(waiting.result).isEqualTo("waiting");
    bench.commitNext();
    assertThat(waiting.result).isEqualTo("not found");
    assertThat(bench.renew(1)).isEqualTo(Lessor.NOT_FOUND);
  }

  @Test
  void refusedExpiryIsProposedAgain() {
    bench.grant(1, TTL);
    bench.pass(TTL.plus(TICK));
    bench.refuseNext();
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
    bench.pass(TICK);
    bench.loseNext();
    bench.pass(TICK);
    assertThat(bench.proposals).hasSize(1);
    bench.commitNext();
    assertThat(bench.isAlive(1)).isFalse();
  }

  @Test
  void dueLeasesShareCommandsAndCommandsUnderWayAreLimited() {
    LessorConfig config =
        LessorConfig.of(
            LessorFixture.ELECTION_TIMEOUT.toNanos(), LessorFixture.CHECKPOINT_INTERVAL.toNanos());
    int leases = config.revokeBatchMax() * (config.revokesInFlightMax() + 1) + 1;
    for (int id = 1; id <= leases; id++) {
      bench.apply(new Command.Grant(id, TTL.toMillis()));
    }
    bench.pass(TTL.plus(TICK));
    assertThat(bench.proposals).hasSize(config.revokesInFlightMax());
    bench.commitAll();
    assertThat(bench.machine.leases().size()).isZero();
    assertThat(bench.latenesses).hasSize(leases);
  }

  @Test
  void revokeRateIsKeptWhereOneIsSet() {
    LessorFixture limited =
        new LessorFixture(
            LessorConfig.of(
                    LessorFixture.ELECTION_TIMEOUT.toNanos(),
                    LessorFixture.CHECKPOINT_INTERVAL.toNanos())
                .withExpiry(100, ExpiryMargins.DEFAULT));
    for (int id = 1; id <= 1000; id++) {
      limited.apply(new Command.Grant(id, TTL.toMillis()));
    }
    limited.pass(TTL);
    for (int second = 0; second < 3; second++) {
      for (int i = 0; i < 10; i++) {
        limited.pass(TICK);
        limited.commitAll();
      }
    }
    assertThat(1000 - limited.machine.leases().size()).isBetween(250L, 450L);
  }

  @Test
  void newLessorGivesFullTtlAndOneElectionTimeout() {
    bench.grant(1, TTL);
    bench.pass(Duration.ofSeconds(3));
    bench.changeLeader();
    bench.pass(TTL.plus(LessorFixture.ELECTION_TIMEOUT).minusMillis(1));
    assertThat(bench.proposals).isEmpty();
    bench.pass(Duration.ofMillis(2));
    assertThat(bench.proposals).hasSize(1);
  }

  @Test
  void demotionNotifiesWaiters() {
    bench.grant(1, LONG_TTL);
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plus(TICK));
    bench.commitAll();
    bench.grant(2, LONG_TTL);
    SlowRenewal proposed = bench.renewThroughLog(1);
    bench.lessor.revoke(2, result -> {});
    bench.tick();
    SlowRenewal behindRevoke = bench.renewThroughLog(2);
    SlowRenewal inTheInbox = new SlowRenewal();
    bench.lessor.renewThroughLog(1, bench.clock.nanoTime(), inTheInbox);
    List<String> settled = new ArrayList<>();
    bench.lessor.whenRevokeDecided(2, () -> settled.add("settled"));
    Lessor demoted = bench.lessor;
    bench.changeLeader();
    assertThat(List.of(proposed.result, behindRevoke.result, inTheInbox.result))
        .containsOnly("failed");
    assertThat(settled).containsExactly("settled");
    assertThat(demoted.renew(1, bench.clock.nanoTime())).isEqualTo(Lessor.NOT_LEADING);
    SlowRenewal late = new SlowRenewal();
    demoted.renewThroughLog(1, bench.clock.nanoTime(), late);
    assertThat(late.result).isEqualTo("failed");
    List<ProposalResult> results = new ArrayList<>();
    demoted.revoke(1, results::add);
    assertThat(results).singleElement().isInstanceOf(ProposalResult.Rejected.class);
  }

  @Test
  void idIsFreeAgainAfterTheLeaseEnded() {
    bench.grant(1, TTL);
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    bench.commitAll();
    bench.grant(1, LONG_TTL);
    bench.pass(TTL.multipliedBy(1).plus(TICK));
    assertThat(bench.renew(1)).isEqualTo(LONG_TTL.toMillis());
  }

  @Test
  void manyEndedLeasesDoNotPileUpInTheSchedule() {
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 1000; i++) {
        long id = round * 1000L + i + 1;
        bench.apply(new Command.Grant(id, Duration.ofHours(1).toMillis()));
        bench.apply(
            new Command.Revoke(
                io.leasehold.core.command.LeaseIds.of(id),
                RevokeCause.REQUESTED,
                Command.NOT_FENCED));
      }
      bench.pass(TICK);
    }
    assertThat(bench.lessor.watched()).isLessThan(10_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void byDefaultOnlyLeasesWithALockOfEtcdsClientsGetAMargin(boolean isRestarted) {
    LessorFixture locks = new LessorFixture();
    LongStream.rangeClosed(1, 3).forEach(leaseId -> locks.grant(leaseId, TTL));
    locks.apply(put("recipe/1", 1));
    locks.apply(put("services/web", 2));
    var rule = new QueueRule(ByteArray.utf8("ours"), QueueRule.Mode.EXCLUSIVE, 1);
    var options = new AcquireOptions(true, false, 0);
    locks.apply(new Command.Acquire(rule, 0, ByteArray.EMPTY, 3, null, 1, 0, options));
    if (isRestarted) {
      locks.changeLeader(locks.machine::reload);
      locks.pass(LessorFixture.ELECTION_TIMEOUT);
    }

    locks.pass(TTL.plusMillis(1_999));
    locks.commitAll();
    assertThat(LongStream.rangeClosed(1, 3).filter(locks::isAlive)).containsExactly(1L);
    locks.pass(TICK);
    locks.commitAll();
    assertThat(LongStream.rangeClosed(1, 3).filter(locks::isAlive)).isEmpty();
  }

  private static Command put(String key, long leaseId) {
    return new Command.Transact(
        Transaction.of(
            new TxnOp.Put(ByteArray.utf8(key), ByteArray.EMPTY, leaseId, false, false, false)));
  }

  @Test
  void theMarginDelaysOnlyTheExpiryAndOnlyOfPlainLeases() {
    Duration margin = Duration.ofSeconds(2);
    LessorFixture late =
        new LessorFixture(
            LessorConfig.of(
                    LessorFixture.ELECTION_TIMEOUT.toNanos(),
                    LessorFixture.CHECKPOINT_INTERVAL.toNanos())
                .withExpiry(0, ExpiryMargins.of(margin)));
    late.grant(1, TTL);
    late.grant(2, TTL);
    late.apply(
        new Command.Acquire(
            new QueueRule(ByteArray.utf8("lock"), QueueRule.Mode.EXCLUSIVE, 1),
            0,
            ByteArray.EMPTY,
            3,
            new Command.Grant(3, TTL.toMillis()),
            1,
            0,
            new AcquireOptions(true, true, 0)));
    assertThat(late.isAlive(3)).isTrue();
    late.pass(TTL.plusMillis(1));
    late.commitAll();
    assertThat(late.isAlive(3)).isFalse();

    late.pass(margin.minusMillis(2));
    assertThat(late.proposals).isEmpty();
    assertThat(late.lessor.remainingMillis(1, late.clock.nanoTime())).isZero();
    assertThat(late.renew(2)).isEqualTo(TTL.toMillis());
    late.pass(Duration.ofMillis(2));
    late.commitAll();
    assertThat(late.isAlive(1)).isFalse();
    assertThat(late.latenesses).allMatch(nanos -> nanos < TICK.toNanos());

    late.changeLeader();
    late.pass(TTL.plus(LessorFixture.ELECTION_TIMEOUT).plus(margin).minusMillis(1));
    assertThat(late.proposals).isEmpty();
    late.pass(TICK);
    late.commitAll();
    assertThat(late.isAlive(2)).isFalse();
  }

  @Test
  void renewalRecordsItsClient() {
    LessorFixture leader = new LessorFixture();
    leader.apply(new Command.SetClusterVersion(ClusterVersion.EVENTS));
    leader.grant(1, Duration.ofSeconds(4));
    Renewer client = new Renewer(ClientIdentity.NONE);
    assertThat(leader.lessor.renew(1, leader.clock.nanoTime(), client, 7)).isEqualTo(4000);
    assertThat(leader.machine.leases().get(1).renewer()).isSameAs(client);
  }
}
