package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** Tests how a stop passes between guarded work and the locks, waits and runs inside it. */
@Timeout(60)
final class NestedWorkTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final CompletableFuture<Hold> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  private void withLock(String name, HeldTask<Exception> work) throws Exception {
    new LockedCall(cluster.context, name, LockOptions.defaults())
        .run(
            hold -> {
              work.run(hold);
              return true;
            });
  }

  private Leadership lead(HeldTask<Exception> work) {
    return Leadership.start(cluster.context, "outer", LeadOptions.defaults(), work);
  }

  private void block(Hold hold) throws Exception {
    begun.complete(hold);
    mayEnd.get();
  }

  private void swallowInterrupt(Hold hold) {
    assertThatThrownBy(() -> block(hold)).isInstanceOf(InterruptedException.class);
  }

  private void breakLock(String name) {
    begun.join();
    cluster.member.delete(cluster.queue(name + "/").get(0).key().text());
    cluster.settle();
  }

  private static void skipOnLoss(BackgroundCall.Action order) {
    assertThatThrownBy(order::run).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aDeposedLeaderThatSkipsAnOrderIsInterruptedAgain() {
    CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
    lead(
        term -> {
          skipOnLoss(
              () ->
                  withLock(
                      "inner",
                      order -> {
                        begun.complete(order);
                        mayEnd.join();
                        new CountDownLatch(1).await();
                      }));
          wasInterrupted.complete(Thread.interrupted());
        });
    breakLock("inner");
    breakLock("outer");
    mayEnd.complete(null);

    assertThat(wasInterrupted.join()).isTrue();
  }

  @Test
  void aLoopThatSkipsStoppedRunsIsInterruptedAgain() throws Exception {
    var outer =
        BackgroundCall.run(
            () ->
                withLock(
                    "outer",
                    hold -> {
                      skipOnLoss(() -> hold.once("first", this::block));
                      assertThat(Thread.interrupted()).as("the clean-up is interrupted").isFalse();
                      skipOnLoss(() -> hold.once("second", this::block));
                      mayEnd.get();
                    }));
    breakLock("outer");

    outer.failure(LeaseLostException.class);
  }

  @Test
  void anInnerStopLeavesTheOuterWorkAlone() throws Exception {
    var outer =
        BackgroundCall.run(
            () ->
                withLock(
                    "outer",
                    hold ->
                        hold.once(
                            "monday",
                            job -> {
                              skipOnLoss(
                                  () ->
                                      withLock(
                                          "inner",
                                          inner -> {
                                            begun.complete(inner);
                                            while (!Thread.currentThread().isInterrupted()) {
                                              LockSupport.park();
                                            }
                                          }));
                              job.requireHeld();
                            })));
    breakLock("inner");

    assertThat(outer.get()).isTrue();
    assertThat(outer.wasInterrupted()).isFalse();
  }

  @Test
  void theRepeatedInterruptEndsWithTheOuterWork() throws Exception {
    var outer = BackgroundCall.run(() -> withLock("outer", hold -> withLock("inner", this::block)));
    // A slow release gives the client time to poll the interrupt flag.
    begun.join();
    cluster.fallSilent();
    breakLock("outer");
    cluster.passUntil("the work ends", outer::isDone);

    outer.failure(LeaseLostException.class);
    assertThat(outer.wasInterrupted()).isFalse();
  }

  @Test
  void anOuterStopReachesTheInnerHoldAndItsRun() throws Exception {
    var outer =
        BackgroundCall.run(
            () ->
                withLock(
                    "outer",
                    hold ->
                        withLock(
                            "inner",
                            inner ->
                                inner.once(
                                    "monday",
                                    job -> {
                                      swallowInterrupt(job);
                                      job.atRisk().join();
                                      assertThatThrownBy(job::requireHeld)
                                          .hasMessageContaining("outer");
                                      skipOnLoss(() -> job.held().stops().requireCommittable(0));
                                    }))));
    breakLock("outer");

    outer.failure(LeaseLostException.class);
    assertThat(cluster.context.keys().get("inner.once/runs")).contains("");
    assertThat(RecordedLogs.lines(Level.WARN, "run monday of lock inner is not recorded"))
        .hasSize(1);
    assertThat(cluster.queue("inner/")).isEmpty();
  }

  @Test
  void workThatHasEndedStopsNoAsynchronousCall() throws Exception {
    Hold outer =
        new LockedCall(cluster.context, "outer", LockOptions.defaults())
            .run(
                hold -> {
                  var unused =
                      new LockedCall(cluster.context, "inner", LockOptions.defaults())
                          .runAsync(
                              inner -> {
                                begun.complete(inner);
                                return mayEnd;
                              });
                  return hold;
                });
    skipOnLoss(outer::requireHeld);

    assertThat(begun.join().requireHeld()).isPositive();
  }

  private void await(String way, String name) throws Exception {
    Session session = Session.open(cluster.context, Duration.ofSeconds(10), OnLoss.STAY_LOST);
    switch (way) {
      case "withLock" -> withLock(name, hold -> {});
      case "lock" -> session.lock(name).lock();
      case "permit" -> session.semaphore(name, 1).acquire();
      default ->
          new LockedCall(cluster.context, name, LockOptions.defaults())
              .runAsync(hold -> mayEnd)
              .join();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"withLock", "lock", "permit", "async"})
  void aStopEndsAWaitAndEachLaterOne(String way) throws Exception {
    cluster.member.occupy("busy");
    var outer =
        BackgroundCall.run(
            () ->
                withLock(
                    "outer",
                    hold -> {
                      begun.complete(hold);
                      assertThatThrownBy(() -> await(way, "busy"));
                      assertThat(Thread.interrupted()).isTrue();
                      await(way, "busy");
                    }));
    cluster.awaitThat("it waits", () -> cluster.queue("busy/").size() == 2);
    breakLock("outer");

    outer.failure(LeaseLostException.class);
    cluster.awaitThat("the waiter leaves", () -> cluster.queue("busy/").size() == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"withLock", "lock", "permit"})
  void aLeaderDoesNotWaitForItself(String way) {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    lead(term -> failure.complete(catchThrowable(() -> await(way, "outer"))));

    assertThat(failure.join()).hasMessageContaining("wait for itself");
  }

  @Test
  void anOutsideInterruptForbidsCommitAndRecord() {
    assertThatThrownBy(
            () ->
                withLock(
                    "outer",
                    hold ->
                        hold.once(
                            "monday",
                            job -> {
                              Thread.currentThread().interrupt();
                              assertThatThrownBy(() -> job.held().stops().requireCommittable(0))
                                  .isInstanceOf(CallInterruptedException.class);
                              assertThat(Thread.interrupted()).isTrue();
                            })))
        .isInstanceOf(CallInterruptedException.class);

    assertThat(cluster.context.keys().get("outer.once/runs")).contains("");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandOverPreventsTheRecordOnlyIfTheJobHasSeenIt(boolean looksAgain) {
    Throwable failure =
        catchThrowable(
            () ->
                withLock(
                    "outer",
                    hold ->
                        hold.once(
                            "monday",
                            job -> {
                              assertThat(job.isHandOverRequested()).isFalse();
                              cluster.member.handOver("outer", "deploy", Duration.ZERO);
                              cluster.settle();
                              assertThat(looksAgain && job.isHandOverRequested())
                                  .isEqualTo(looksAgain);
                            })));

    assertThat(failure instanceof LeaseLostException).isEqualTo(looksAgain);
    assertThat(cluster.context.keys().get("outer.once/runs").orElseThrow().isEmpty())
        .isEqualTo(looksAgain);
  }
}
