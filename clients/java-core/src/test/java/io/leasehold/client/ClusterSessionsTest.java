package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.internal.cluster.KeyClusters;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests one session against two fake clusters, one of which owns the names under {@code orders}.
 */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class ClusterSessionsTest {
  private static final Duration TTL = Duration.ofSeconds(6);

  private final SimulatedCluster main = new SimulatedCluster();
  private final SimulatedCluster orders = new SimulatedCluster();

  @BeforeEach
  void split() {
    var unused =
        KeyClusters.start(
            "", Set.of("orders/"), prefix -> prefix.isEmpty() ? main.client : orders.client);
  }

  @AfterEach
  void end() {
    main.close();
    orders.close();
  }

  private void pass(Duration time) {
    main.pass(time);
    orders.pass(time);
    main.settle();
  }

  @Test
  void lockIsTakenInTheClusterThatOwnsItsPrefix() throws Exception {
    Session session = Session.open(main.context, TTL, OnLoss.STAY_LOST);
    assertThat(BackgroundCall.run(session.lock("nightly")::lockInterruptibly).get()).isTrue();
    assertThat(orders.asked(Kind.GRANT)).isZero();
    assertThat(BackgroundCall.run(session.lock("orders/42")::lockInterruptibly).get()).isTrue();
    assertThat(BackgroundCall.run(session.lock("orders")::lockInterruptibly).get()).isTrue();
    assertThat(main.queue("nightly/")).hasSize(1);
    assertThat(orders.queue("orders/")).hasSize(2);
    assertThat(orders.asked(Kind.GRANT)).isEqualTo(1);

    session.close();
    assertThat(main.queue("nightly/")).isEmpty();
    assertThat(orders.queue("orders/")).isEmpty();
  }

  @Test
  void aLossInOneClusterIsReportedAndAffectsOnlyItsLocks() throws Exception {
    Session session = Session.open(main.context, TTL, OnLoss.STAY_LOST);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    DistributedLock here = session.lock("nightly");
    DistributedLock there = session.lock("orders/42");
    assertThat(BackgroundCall.run(here::lockInterruptibly).get()).isTrue();
    assertThat(BackgroundCall.run(there::lockInterruptibly).get()).isTrue();
    CompletableFuture<LossReason> lost = session.lost();

    orders.member.endLease(orders.queue("orders/").get(0).leaseId());
    pass(TTL.dividedBy(2));

    assertThat(there.isHeldInSession()).isFalse();
    assertThat(here.isHeldInSession()).isTrue();
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(session.lossReason()).contains(LossReason.REVOKED);
    assertThat(lost).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(LossReason.REVOKED);
    assertThat(heard).anyMatch(event -> event instanceof LeaseEvent.Lost);
    // Its own lease lives, and so do the names of its own cluster.
    assertThat(BackgroundCall.run(session.lock("other")::lockInterruptibly).get()).isTrue();
  }

  @Test
  void lostLeaseIsReplacedInASecondaryCluster() throws Exception {
    Session session = Session.open(main.context, TTL, OnLoss.GRANT_ANEW);
    DistributedLock lock = session.lock("orders/42");
    assertThat(BackgroundCall.run(lock::lockInterruptibly).get()).isTrue();
    orders.member.endLease(orders.queue("orders/").get(0).leaseId());
    pass(TTL);
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
    assertThat(orders.asked(Kind.GRANT)).isEqualTo(2);
  }

  @Test
  void aLeaseThatIsRefusedIsAskedForAgain() {
    Session session = Session.open(main.context, TTL, OnLoss.STAY_LOST);
    orders.refuse(Kind.GRANT);
    assertThatThrownBy(() -> session.lock("orders/42")).isInstanceOf(RefusedException.class);
    assertThat(session.lock("orders/42")).isSameAs(session.lock("orders/42"));
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
  }

  @Test
  void aKeyIsAttachedToTheLeaseInItsOwnCluster() throws Exception {
    Session session = Session.open(main.context, TTL, OnLoss.STAY_LOST);
    long there = main.context.leasing().sessions().leaseAt(orders.context, session.leaseId()).get();
    assertThat(orders.hasLease(there)).isTrue();
    assertThat(main.context.leasing().sessions().leaseAt(orders.context, 77).get()).isEqualTo(77);
    orders.member.endLease(there);
    pass(TTL);
    assertThatThrownBy(
            () ->
                main.context.leasing().sessions().leaseAt(orders.context, session.leaseId()).get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(LeaseLostException.class);
  }
}
