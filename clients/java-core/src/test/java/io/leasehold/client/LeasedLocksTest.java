package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests locks that have their own leases against a fake cluster. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class LeasedLocksTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration NOW = Duration.ZERO;

  @AutoClose private final SimulatedCluster cluster;

  LeasedLocksTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  private Optional<Hold> take(Duration wait) throws InterruptedException {
    return LeasedLocks.take(cluster.context, "l", wait, TTL);
  }

  private void awaitFree() {
    cluster.awaitThat("the lock is free", () -> cluster.queue("l/").isEmpty());
  }

  @Test
  void aLockHasALeaseThatEndsWithIt() throws Exception {
    Hold hold = take(NOW).orElseThrow();
    long lease = cluster.queue("l/").get(0).leaseId();
    assertThat(take(NOW)).isEmpty();
    assertThat(take(Duration.ofMillis(50))).isEmpty();
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(hold.release()).isTrue();
    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(cluster.hasLease(lease)).isFalse();
    assertThat(take(NOW)).isPresent();
  }

  @Test
  void atMostLimitsTheHoldTime() throws Exception {
    Hold hold = take(NOW).orElseThrow().atMost(Duration.ofSeconds(100));
    cluster.pass(Duration.ofSeconds(90));
    assertThat(hold.isHeld()).isTrue();
    assertThat(hold.remaining()).isEqualTo(Duration.ofSeconds(10));
    assertThat(hold.atMost(Duration.ofSeconds(100))).isSameAs(hold);
    cluster.pass(Duration.ofSeconds(90));
    assertThat(hold.isHeld()).isTrue();
    cluster.pass(Duration.ofSeconds(10));
    assertThat(hold.isHeld()).isFalse();
    awaitFree();
    assertLost(LossReason.EXPIRED, () -> hold.atMost(TTL));
    assertThat(hold.release()).isFalse();
  }

  @Test
  void holdIsLostAfterAPausePastAtMost() throws Exception {
    Hold hold = take(NOW).orElseThrow().atMost(Duration.ofSeconds(10));
    cluster.pause(Duration.ofSeconds(11));
    assertThat(hold.isHeld()).isFalse();
    assertThat(hold.confirmHeld()).isFalse();
    assertThatThrownBy(hold::requireHeld).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void atRiskCompletesWhileTheLockIsStillHeld() throws Exception {
    Hold hold = take(NOW).orElseThrow();
    CompletableFuture<Void> risk = hold.atRisk();
    cluster.pass(Duration.ofSeconds(110));
    assertThat(risk).isNotDone();
    cluster.fallSilent();
    // The last renewal was at most 20 s before that: by now 40 to 60 s ago, of 60.
    cluster.pass(Duration.ofSeconds(40));
    assertThat(risk).succeedsWithin(Duration.ofSeconds(20));
    assertThat(hold.isHeld()).isTrue();
    assertThat(hold.atRisk()).succeedsWithin(Duration.ofSeconds(20));
  }

  @Test
  void closeCompletesTheAtRiskFuture() throws Exception {
    Hold hold = take(NOW).orElseThrow();
    CompletableFuture<Void> risk = hold.atRisk();
    hold.close();
    assertThat(risk).succeedsWithin(Duration.ofSeconds(20));
    assertThat(hold.atRisk()).succeedsWithin(Duration.ofSeconds(20));
  }

  @Test
  void closeNotBeforeKeepsTheLockAfterClose() throws Exception {
    Hold hold = take(NOW).orElseThrow().closeNotBefore(Duration.ofSeconds(30));
    hold.close();
    assertThat(hold.isHeld()).isFalse();
    cluster.pass(Duration.ofSeconds(29));
    assertThat(take(NOW)).isEmpty();
    cluster.pass(Duration.ofSeconds(2));
    assertThat(take(NOW)).isPresent();
  }

  @Test
  void closeNotBeforeDoesNotRecreateADeletedLock() throws Exception {
    Hold hold = take(NOW).orElseThrow().closeNotBefore(Duration.ofSeconds(30));
    cluster.member.suspend(true);
    cluster.member.delete(hold.key().text());
    assertThat(hold.release()).isFalse();
    assertThat(take(NOW)).isPresent();
  }

  @Test
  void closeReleasesAtOnceAfterTheMinimumHoldTime() throws Exception {
    Hold hold = take(NOW).orElseThrow().closeNotBefore(Duration.ofSeconds(30));
    cluster.pass(Duration.ofSeconds(31));
    hold.close();
    assertThat(take(NOW)).isPresent();
  }

  @Test
  void aLockIsWaitedForInTheBackground() throws Exception {
    LockOptions options = LockOptions.defaults().ttl(TTL);
    Hold first = take(NOW).orElseThrow();
    CompletableFuture<Hold> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    CompletableFuture<Boolean> second =
        new LockedCall(cluster.context, "l", options)
            .runAsync(
                hold -> {
                  begun.complete(hold);
                  return end;
                });
    cluster.awaitThat("it waits", () -> cluster.hasWaiterBehind(first.key()));
    assertThat(begun).isNotDone();

    first.close();
    Hold held = begun.get();

    var third = new LockedCall(cluster.context, "l", options).runAsync(hold -> end);
    cluster.awaitThat("the next waits", () -> cluster.hasWaiterBehind(held.key()));
    assertThat(third.cancel(false)).isTrue();
    end.complete(true);
    assertThat(second.get()).isTrue();
    awaitFree();
  }

  /** Starts guarded work that ignores interrupts; completing the result ends it. */
  private static CompletableFuture<Boolean> stubbornWork(Hold hold) {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    var unused =
        BackgroundCall.start(() -> hold.runWhileHeld(own -> begun.complete(true) && end.join()));
    assertThat(begun.join()).isTrue();
    return end;
  }

  @Test
  void aReleaseAfterTheLimitWaitsForGuardedWork() throws Exception {
    Hold hold = take(NOW).orElseThrow().atMost(Duration.ofSeconds(10));
    CompletableFuture<Boolean> work = stubbornWork(hold);
    cluster.pass(Duration.ofSeconds(10));
    Thread releasing = new Thread(hold::close);
    releasing.start();
    cluster.awaitThat("it waits", () -> releasing.getState() == Thread.State.WAITING);
    cluster.pass(Duration.ofSeconds(5));
    assertThat(take(NOW)).isEmpty();
    work.complete(true);
    awaitFree();
  }

  @Test
  void workThatIgnoresItsInterruptKeepsTheLockOneTtlAfterTheLimitAtMost() throws Exception {
    CompletableFuture<Boolean> work =
        stubbornWork(take(NOW).orElseThrow().atMost(Duration.ofSeconds(10)));
    cluster.pass(TTL.plusSeconds(10));
    awaitFree();
    work.complete(true);
  }

  @Test
  void closeNotBeforeAlsoWaitsForGuardedWorkToStop() throws Exception {
    Hold hold = take(NOW).orElseThrow().closeNotBefore(Duration.ofSeconds(5));
    CompletableFuture<Boolean> work = stubbornWork(hold);
    hold.close();
    cluster.pass(Duration.ofSeconds(20));
    assertThat(take(NOW)).isEmpty();
    work.complete(true);
    cluster.pass(TTL);
    assertThat(take(NOW)).isPresent();
  }

  @Test
  void leaseIsNotRenewedPastExpireWithin() throws Exception {
    Duration most = TTL.multipliedBy(2).plusSeconds(1);
    Hold hold = take(NOW).orElseThrow().expireWithin(most);
    long lease = cluster.queue("l/").get(0).leaseId();
    cluster.pass(most.minusSeconds(1));
    assertThat(hold.requireHeld()).as("not at risk").isPositive();
    cluster.fallSilent(); // as if the process had died
    cluster.pass(Duration.ofSeconds(2));
    assertLost(LossReason.EXPIRED, hold::requireHeld);
    assertThat(cluster.hasLease(lease)).isFalse();
  }

  @Test
  void extendingTheExpiryResumesRenewalsWithoutAtRisk() throws Exception {
    Hold hold = take(NOW).orElseThrow().expireWithin(TTL);
    CompletableFuture<Void> risk = hold.atRisk();
    cluster.pass(TTL.minusSeconds(2));
    Hold unused = hold.expireWithin(TTL.multipliedBy(5));
    cluster.pass(TTL.multipliedBy(4));
    assertThat(hold.requireHeld()).isPositive();
    assertThat(risk).isNotDone();
  }

  @Test
  void anExtensionByLessThanTheTtlIsStillHeldToItsEnd() throws Exception {
    Hold hold = take(NOW).orElseThrow().expireWithin(TTL);
    cluster.pass(TTL.minusSeconds(2));
    Hold unused = hold.expireWithin(TTL.dividedBy(2));
    cluster.pass(TTL.dividedBy(2).minusSeconds(1));
    assertThat(hold.requireHeld()).isPositive();
    cluster.pass(Duration.ofSeconds(1));
    awaitFree();
  }
}
