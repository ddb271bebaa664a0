package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.lease.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests a new lessor before it has visited the leases of earlier terms. */
class LessorPromotionTest {
  private static final Duration TTL = Duration.ofSeconds(4);

  private final LessorFixture bench = new LessorFixture();

  private Lease lease(long id) {
    return bench.machine.leases().get(id);
  }

  @Test
  void renewsBeforeOtherLeasesAreVisited() {
    bench.grant(1, TTL);
    bench.grant(2, TTL);
    bench.changeLeader();
    assertThat(bench.renew(1)).isEqualTo(TTL.toMillis());
    assertThat(Lease.isInherited(lease(2).word())).isTrue();
  }

  @Test
  void deadlineCountsFromThePromotionAndNotFromTheFirstUse() {
    bench.grant(1, TTL);
    bench.pass(Duration.ofSeconds(3));
    bench.changeLeader();
    bench.clock.advance(LessorFixture.ELECTION_TIMEOUT.plusSeconds(1));
    assertThat(bench.lessor.remainingMillis(1, bench.clock.nanoTime())).isEqualTo(3000);
  }

  @Test
  void firstRenewalOfACheckpointedLeaseGoesThroughTheLog() {
    bench.grant(1, LessorFixture.CHECKPOINT_INTERVAL.multipliedBy(5));
    bench.pass(LessorFixture.CHECKPOINT_INTERVAL.plusMillis(200));
    bench.commitNext();
    bench.changeLeader();
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
  }

  @Test
  void revokeMarksALeaseThatWasNotVisited() {
    bench.grant(1, TTL);
    bench.changeLeader();
    bench.lessor.revoke(1, result -> {});
    bench.tick();
    assertThat(bench.proposals).hasSize(1);
    assertThat(bench.renew(1)).isEqualTo(Lessor.WAITS_FOR_LOG);
  }

  @Test
  void delayedThreadOfAFormerLessorSetsNoDeadline() {
    bench.grant(1, TTL);
    bench.changeLeader();
    long readBeforeThePause = lease(1).word();
    bench.changeLeader();
    assertThat(lease(1).compareAndSetWord(readBeforeThePause, Lease.wordOf(0, false))).isFalse();
  }

  @Test
  void eachLeaseIsScheduledOnceOverSeveralTicks() {
    int count = 3 * InheritedLeases.VISITED_PER_TICK;
    for (int id = 1; id <= count; id++) {
      bench.apply(new Command.Grant(id, TTL.toMillis()));
    }
    bench.changeLeader();
    long now = bench.clock.nanoTime();
    assertThat(bench.lessor.tick(now)).as("the next tick").isEqualTo(now);
    assertThat(bench.lessor.watched()).isLessThan(count / 2);
    for (int id = 1; id <= 1000; id++) {
      assertThat(bench.renew(id)).isPositive();
      bench.apply(new Command.Grant(count + id, TTL.toMillis()));
    }
    bench.pass(Duration.ofSeconds(1));
    assertThat(bench.lessor.watched()).isEqualTo(count + 1000);
  }
}
