package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Tests the locks behind Spring's {@code LeaseLocks}. */
@Timeout(60)
final class ReentrantLocksTest {
  private static final LockOptions NOW = LockOptions.defaults().maxWait(Duration.ZERO);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Session session =
      Session.open(cluster.context, Duration.ofSeconds(10), OnLoss.GRANT_ANEW);
  private final ReentrantLocks locks = new ReentrantLocks(session, "app-");

  @AfterEach
  void noNameIsRemembered() {
    cluster.awaitThat("all turns have ended", () -> locks.turns.size() == 0);
  }

  @Test
  void allLocksShareOneLeaseAndAreEnteredAgain() throws Exception {
    locks.withLocks(
        List.of("b", "a"),
        outer -> {
          locks.withLocks(
              List.of("c", "b"),
              inner -> {
                assertThat(inner.get("b")).isSameAs(outer.get("b"));
                assertThat(cluster.queue("app-")).hasSize(3);
                assertThat(cluster.member.leaseCount()).isOne();
              });
          assertThat(locks.currentHold("c")).isEmpty();
          assertThat(cluster.queue("app-")).hasSize(2);
        });
    assertThat(cluster.queue("app-")).isEmpty();
  }

  @Test
  void theThreadsOfOneInstanceExcludeEachOther() throws Exception {
    AtomicInteger inside = new AtomicInteger();
    List<BackgroundCall<Boolean>> threads = new ArrayList<>();
    for (List<String> names :
        List.of(List.of("a", "b"), List.of("b", "a"), List.of("b"), List.of("b", "c"))) {
      threads.add(
          BackgroundCall.start(
              () -> {
                for (int i = 0; i < 50; i++) {
                  locks.withLocks(
                      names,
                      holds -> {
                        assertThat(inside.incrementAndGet()).isOne();
                        assertThat(holds.get("b").confirmHeld()).isTrue();
                        inside.decrementAndGet();
                      });
                }
                return true;
              }));
    }
    for (BackgroundCall<Boolean> thread : threads) {
      assertThat(thread.get()).isTrue();
    }
  }

  @Test
  void aLockOfAnotherThreadIsBusy() throws Exception {
    locks.withLock(
        "a",
        hold ->
            assertThatThrownBy(
                    BackgroundCall.start(() -> locks.callWithLock("a", NOW, Hold::key))::get)
                .hasStackTraceContaining("NotAcquiredException"));
  }

  @Test
  void anOutageThatBeginsInTheQueueIsNotReportedAsBusy() {
    cluster.member.occupy("app-a");
    var queued =
        BackgroundCall.start(
            () -> locks.callWithLock("a", NOW.maxWait(Duration.ofSeconds(2)), Hold::key));
    cluster.awaitThat("it waits", () -> cluster.waiterCount() == 1);
    cluster.fallSilent();
    var behind = BackgroundCall.start(() -> locks.callWithLock("a", NOW, Hold::key));
    cluster.awaitThat("both probe the cluster", () -> cluster.asked(Kind.READ) == 2);
    cluster.pass(Duration.ofSeconds(2));
    assertThatThrownBy(queued::get).hasStackTraceContaining("UnavailableException");
    assertThatThrownBy(behind::get).hasStackTraceContaining("UnavailableException");
  }

  @Test
  void aStageKeepsAllLocksAndAClosedSessionWaitsForIt() throws Exception {
    CompletableFuture<String> stage = new CompletableFuture<>();
    List<CompletableFuture<String>> kept =
        locks.callWithLocks(List.of("a", "b"), holds -> List.of(holds.keepUntil(stage)));
    assertThat(locks.currentHold("a")).isEmpty();
    session.end();
    cluster.pass(Duration.ofSeconds(20));
    assertThat(cluster.queue("app-")).hasSize(2);
    stage.complete("done");
    assertThatThrownBy(kept.get(0)::join).hasCauseInstanceOf(LeaseLostException.class);
    assertThat(cluster.queue("app-")).isEmpty();
  }

  @Test
  void aStageThatNeverCompletesIsReportedAndBlocksOnlyWhileItHasTheLock() throws Exception {
    Bytes key =
        locks.callWithLocks(
            List.of("a"),
            holds -> {
              var unused = holds.keepUntil(new CompletableFuture<>());
              return holds.get("a").key();
            });
    var waiter = BackgroundCall.start(() -> locks.callWithLock("a", Hold::requireHeld));
    cluster.awaitThat(
        "a warning",
        () -> {
          cluster.pass(Duration.ofSeconds(1));
          return !RecordedLogs.lines(Level.WARN, "both wait for ever").isEmpty();
        });
    cluster.member.delete(key.text());
    assertThat(waiter.get()).isPositive();
  }

  @Test
  void anInterruptEndsTheWaitForATurn() throws Exception {
    locks.withLock(
        "a",
        hold -> {
          var other =
              BackgroundCall.start(
                  () -> {
                    Thread.currentThread().interrupt();
                    return locks.callWithLock("a", Hold::key);
                  });
          assertThatThrownBy(other::get).hasStackTraceContaining("InterruptedException");
        });
  }

  @Test
  void optionsThatCannotApplyAreRefused() throws Exception {
    assertThatThrownBy(() -> locks.withLock("a", NOW.ttl(Duration.ofMinutes(1)), hold -> {}))
        .hasMessageContaining("share one lease");
    locks.withLock(
        "a",
        hold ->
            assertThatThrownBy(
                    () -> locks.withLock("a", NOW.maxHold(Duration.ofMinutes(1)), same -> {}))
                .hasMessageContaining("set maxHold on the call that takes it"));
  }

  @Test
  void onlyFinishedResultsAreAccepted() throws Exception {
    for (Object done :
        List.of(
            CompletableFuture.completedFuture(1), CompletableFuture.completedStage(1), List.of())) {
      assertThat(locks.<Object, RuntimeException>callWithLock("a", hold -> done)).isSameAs(done);
    }
    assertThatThrownBy(
            () ->
                locks.callWithLock("a", hold -> new CompletableFuture<>().minimalCompletionStage()))
        .hasMessageContaining("withLockAsync");
    assertThatThrownBy(() -> session.lock("b").runWhileHeld(hold -> new CompletableFuture<>()))
        .hasMessageContaining("withLockAsync");
    assertThat(cluster.queue("")).isEmpty();
  }
}
