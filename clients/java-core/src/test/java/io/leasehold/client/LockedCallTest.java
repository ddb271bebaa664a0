package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

/**
 * Tests {@link LeaseClient#withLock}, its asynchronous form, and what work can do with its hold.
 */
@Timeout(60)
final class LockedCallTest {
  private static final LockOptions DEFAULTS = LockOptions.defaults();
  private static final Duration UNTIL_RISK = Duration.ofSeconds(7);
  private static final Duration SOON = Duration.ofSeconds(20);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final CompletableFuture<Hold> begun = new CompletableFuture<>();
  private final CompletableFuture<String> stage = new CompletableFuture<>();

  private LockedCall call(LockOptions options) {
    return new LockedCall(cluster.context, "l", options);
  }

  private CompletableFuture<String> work(Hold hold) {
    begun.complete(hold);
    return stage;
  }

  private Hold take() throws InterruptedException {
    return LeasedLocks.take(cluster.context, "l", SOON, LockOptions.DEFAULT_TTL).orElseThrow();
  }

  private void awaitFree() {
    cluster.passUntil("the lock is free", () -> cluster.queue("l/").isEmpty());
  }

  private void riskAndRecover() {
    cluster.fallSilent();
    cluster.pass(UNTIL_RISK);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
  }

  @Test
  void theLockIsReleasedAfterAResultAndAfterAnException() throws InterruptedException {
    int keys = call(DEFAULTS).run(hold -> cluster.queue("l/").size());
    assertThat(keys).isOne();
    IOException failure = new IOException();
    assertThatThrownBy(
            () ->
                call(DEFAULTS)
                    .run(
                        hold -> {
                          throw failure;
                        }))
        .isSameAs(failure);
    assertThat(call(DEFAULTS).runAsync(hold -> null))
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("returned null");
    assertThat(cluster.member.leaseCount()).isZero();
  }

  @Test
  void aThreadDoesNotWaitForItself() {
    assertThatThrownBy(() -> call(DEFAULTS).run(outer -> call(DEFAULTS).run(inner -> true)))
        .hasMessageContaining("wait for itself");
  }

  @ParameterizedTest
  @CsvSource({"SERVICE,0", "SERVICE,2", "RECIPE,0", "RECIPE,2", "SERVICE,30"})
  void aBusyLockAndASilentClusterAreDifferentErrors(Way way, int seconds) {
    cluster.network.hasLockService = way == Way.SERVICE;
    cluster.member.occupy("l");
    for (Class<? extends Throwable> error :
        List.of(NotAcquiredException.class, UnavailableException.class)) {
      var result = call(DEFAULTS.maxWait(Duration.ofSeconds(seconds))).runAsync(this::work);
      cluster.passUntil("the wait ends", result::isDone);
      assertThatThrownBy(result::join).hasCauseInstanceOf(error);
      cluster.fallSilent();
    }
  }

  @Test
  void anErrorNamesWhatAProxySaid() {
    cluster.context.connectAllowance().end();
    cluster.always(
        Kind.COMMIT, request -> request.fail(Status.UNAVAILABLE.withDescription("HTTP 503")));
    assertThatThrownBy(() -> call(DEFAULTS.maxWait(Duration.ofMillis(500))).run(hold -> true))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("503");
  }

  @Test
  void anEndlessWaitOutlastsAnOutage() {
    cluster.fallSilent();
    var unused = call(DEFAULTS).runAsync(this::work);
    cluster.pass(Duration.ofMinutes(2));
    cluster.speak();
    cluster.passUntil("the work begins", begun::isDone);
  }

  @Test
  void aCancelledWaiterLeavesTheQueue() {
    cluster.member.occupy("l");
    var result = call(DEFAULTS).runAsync(this::work);
    assertThat(cluster.queue("l/")).hasSize(2);
    result.cancel(true);
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void cancelledWorkKeepsItsLockUntilItsStageEnds() {
    var result = call(DEFAULTS).runAsync(this::work);
    Hold hold = begun.join();
    result.cancel(true);
    cluster.pass(Duration.ofMinutes(1));
    assertThat(hold.confirmHeld()).isTrue();
    assertThat(stage.complete("done")).isTrue();
    awaitFree();
  }

  @Test
  void theFunctionOfAsynchronousWorkReleasesItsLockWithoutWaitingForItself() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    var result =
        call(DEFAULTS)
            .runAsync(
                hold -> {
                  released.complete(hold.release());
                  return stage;
                });
    assertThat(released).succeedsWithin(SOON).isEqualTo(true);
    assertThat(cluster.queue("l/")).isEmpty();
    stage.complete("done");
    assertThatThrownBy(result::join).hasCauseInstanceOf(LeaseLostException.class);
    assertThatThrownBy(() -> call(DEFAULTS).run(Hold::release))
        .as("blocking work ends in the same way")
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aLaterStageReleasesWithoutWaitingForItselfAndTheLockOutlastsTheWork() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    var result =
        call(DEFAULTS)
            .runAsync(
                hold ->
                    CompletableFuture.supplyAsync(hold::release, task -> new Thread(task).start())
                        .thenAccept(released::complete)
                        .thenCompose(done -> stage));
    assertThat(released).succeedsWithin(SOON).isEqualTo(true);
    assertThat(cluster.queue("l/")).hasSize(1);
    stage.complete("done");
    assertThatThrownBy(result::join)
        .hasCauseInstanceOf(LeaseLostException.class)
        .hasMessageContaining("let the work's stage complete");
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aReleaseAfterTheStageHasCompletedDoesNotFailTheCall() {
    var result = call(DEFAULTS).runAsync(this::work);
    Hold hold = begun.join();
    cluster.awaitThat("the call waits for the stage", () -> stage.getNumberOfDependents() == 1);
    // The callback that was added last runs first, before the call sees the result.
    var unused = stage.thenRun(hold::release);
    stage.complete("done");
    assertThat(result).succeedsWithin(SOON).isEqualTo("done");
  }

  @Test
  void asynchronousReleasesBlockNoThread() {
    AtomicInteger working = new AtomicInteger();
    var results =
        IntStream.range(0, 200)
            .mapToObj(
                number ->
                    new LockedCall(cluster.context, "l/" + number, DEFAULTS)
                        .runAsync(
                            hold -> {
                              working.incrementAndGet();
                              return stage;
                            }))
            .toList();
    cluster.awaitThat("all work", () -> working.get() == results.size());
    int asked = cluster.asked(Kind.COMMIT);
    cluster.fallSilent();
    stage.complete("done");

    // While the time stands still, the client starts no more than 64 threads.
    cluster.awaitThat(
        "all releases are sent", () -> cluster.asked(Kind.COMMIT) == asked + results.size());
    assertThat(results).noneMatch(CompletableFuture::isDone);
    cluster.speak();
    assertThat(results).allMatch(result -> result.join().equals("done"));
  }

  @Test
  void noTimeoutLeavesALockBehind() {
    stage.complete("done");
    for (int micros = 0; micros < 730; micros++) {
      call(DEFAULTS)
          .runAsync(this::work)
          .completeOnTimeout("late", micros, TimeUnit.MICROSECONDS)
          .join();
    }
    awaitFree();
  }

  @Test
  void workIsInterruptedAtTheMaximumHold() throws Exception {
    var result =
        BackgroundCall.start(() -> call(DEFAULTS.maxHold(SOON)).run(hold -> work(hold).get()));
    begun.join();
    cluster.pass(SOON);
    assertThat(result.failure(LeaseLostException.class)).hasMessageContaining("time is over");
    awaitFree();
  }

  @Test
  void asynchronousWorkLearnsOfARiskThatHasPassed() {
    var result = call(DEFAULTS).runAsync(this::work);
    Hold hold = begun.join();
    riskAndRecover();
    assertThatThrownBy(hold::requireHeld).hasMessageContaining("was at risk");
    stage.complete("done");
    assertThatThrownBy(result::join).hasCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void aRiskLastsUntilTheEndOfWorkThatBorrowsItsHold() throws Exception {
    Hold hold = take();
    var call = BackgroundCall.start(() -> hold.runWhileHeld(held -> work(held).join()));
    begun.join();
    riskAndRecover();
    assertThatThrownBy(hold::requireHeld).hasMessageContaining("was at risk");
    stage.complete("done");
    call.failure(LeaseLostException.class);
    assertThat(hold.requireHeld()).isPositive();
  }

  @Test
  void closingFailsIfTheWorkHasLeftBecauseOfARiskThatHasPassed() throws Exception {
    Hold hold = take();
    cluster.fallSilent();
    cluster.pass(UNTIL_RISK);
    assertThatThrownBy(hold::requireHeld).isInstanceOf(LeaseLostException.class);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThatThrownBy(hold::close).hasMessageContaining("told to stop");
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aRiskLastsUntilTheEndOfItsRun() throws Exception {
    Hold hold = take();
    var run = BackgroundCall.start(() -> hold.once("monday", held -> work(held).join()));
    assertThat(begun.join().runName()).contains("monday");
    riskAndRecover();
    assertThatThrownBy(hold::requireHeld).hasMessageContaining("was at risk");
    stage.complete("done");
    run.failure(LeaseLostException.class);
    assertThat(hold.runName()).isEmpty();
    assertThat(hold.once("monday", Hold::requireHeld)).isEmpty();
    assertThat(hold.once("monday", Hold::close)).isPresent();
  }

  @Test
  void aDroppedHoldWarnsAndStaysHeld() throws Exception {
    take().close();
    Bytes key = take().key();
    cluster.awaitThat(
        "a warning",
        () -> {
          System.gc();
          cluster.pass(Duration.ofSeconds(1));
          return !RecordedLogs.lines(Level.WARN, "dropped").isEmpty();
        });
    cluster.pass(SOON);
    assertThat(RecordedLogs.lines(Level.WARN, "dropped"))
        .singleElement()
        .asString()
        .contains(key.text());
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void aDelayedPutDoesNotOverwriteALaterOne() throws Exception {
    Hold hold = take();
    CompletableFuture<Request> delayed = new CompletableFuture<>();
    cluster
        .script(Kind.COMMIT)
        .add(
            request -> {
              delayed.complete(request);
              request.fail(Status.UNAVAILABLE);
            });
    hold.put("l.last", "1");
    cluster.loseAnswer(Kind.COMMIT);
    hold.put("l.last", "2");
    delayed.join().serveUnheard();
    hold.close();
    assertThat(cluster.context.keys().getPrefix("l")).isEqualTo(Map.of("l.last", "2"));
  }

  @Test
  void theClusterRefusesThePutOfAHolderThatHasNotNoticedItsLoss() throws Exception {
    Hold hold = take();
    cluster.context.keys().put("l.last", "theirs");
    cluster.before(Kind.COMMIT, () -> cluster.member.delete(hold.key().text()));
    assertThatThrownBy(() -> hold.put("l.last", "ours")).isInstanceOf(LeaseLostException.class);
    assertThat(cluster.context.keys().get("l.last")).contains("theirs");
  }

  @Test
  void nestedWorkIsInterruptedOnce() throws Exception {
    Hold hold = take();
    AtomicInteger interrupts = new AtomicInteger();
    FutureTask<?> nested =
        new FutureTask<>(
            () -> hold.runWhileHeld(own -> hold.once("monday", held -> work(held).join())));
    new Thread(nested) {
      @Override
      public void interrupt() {
        interrupts.incrementAndGet();
      }
    }.start();
    begun.join();
    riskAndRecover();
    cluster.awaitThat("it is interrupted", () -> interrupts.get() > 0);
    stage.complete("done");
    assertThatThrownBy(nested::get).hasCauseInstanceOf(LeaseLostException.class);
    assertThat(interrupts).hasValue(1);
  }
}
