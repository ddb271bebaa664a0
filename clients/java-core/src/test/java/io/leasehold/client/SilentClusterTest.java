package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests calls with a timeout against a cluster that does not respond in time. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class SilentClusterTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration SHORT = Duration.ofMillis(50);

  @AutoClose private final SimulatedCluster cluster;
  private final Session session;

  SilentClusterTest(Way way) {
    cluster = new SimulatedCluster(way);
    session = session();
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  @Test
  void onlyTheFirstLockAnswerMayOutlastAShortWait() throws Exception {
    cluster.network.latency = Duration.ofSeconds(2);
    var first = cluster.takeAsync("first", SHORT, TTL);
    cluster.pass(Duration.ofSeconds(5));
    assertThat(first.get()).isPresent();

    var second = cluster.takeAsync("second", SHORT, TTL);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(second.get()).isEmpty();
  }

  @Test
  void theFirstLockAnswerIsAwaitedForTheRequestTimeout() throws Exception {
    cluster.fallSilent();
    var first = cluster.takeAsync("first", SHORT, TTL);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT.minusSeconds(1));
    assertThat(first).isNotDone();
    cluster.pass(Duration.ofSeconds(2));
    assertThat(first.get()).isEmpty();
  }

  @Test
  void aLockIsTriedForNoLongerThanTheCallerAllows() throws Exception {
    cluster.context.connectAllowance().end();
    DistributedLock lock = session.lock("l");
    cluster.fallSilent();
    assertThat(BackgroundCall.start(() -> lock.tryLock(SHORT)).get()).isFalse();
    // What was asked for takes effect after all, and is taken back.
    cluster.speak();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(2);
    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(session().lock("l").tryLock()).isTrue();
  }

  @Test
  void aPermitIsTriedForNoLongerThanTheCallerAllows() throws Exception {
    cluster.context.connectAllowance().end();
    cluster.fallSilent();
    assertThat(BackgroundCall.start(() -> session.semaphore("s", 1).tryAcquire(SHORT)).get())
        .isEmpty();
    cluster.speak();
    assertThat(cluster.queue("s/")).isEmpty();
  }

  @Test
  void tryLockReturnsFalseWhenTheClusterIsUnresponsive() throws Exception {
    DistributedLock lock = session.lock("l");
    cluster.fallSilent();
    BackgroundCall<Boolean> trying = BackgroundCall.start(lock::tryLock);
    cluster.awaitThat("it is asked", () -> cluster.asked(Kind.COMMIT) == 1);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(trying.get()).isFalse();
  }

  @Test
  void aLockIsAskedForAgainWhileThereIsTime() throws Exception {
    DistributedLock lock = session.lock("l");
    cluster.fallSilent();
    BackgroundCall<Boolean> trying =
        BackgroundCall.start(() -> lock.tryLock(Duration.ofMinutes(5)));
    cluster.awaitThat("it is asked", () -> cluster.asked(Kind.COMMIT) == 1);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    cluster.awaitThat("it is asked again", () -> cluster.asked(Kind.COMMIT) > 1);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(trying.get()).isTrue();
    assertThat(lock.isHeldInSession()).isTrue();
  }
}
