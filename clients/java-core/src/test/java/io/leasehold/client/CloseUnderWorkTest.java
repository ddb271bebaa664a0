package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** Tests that a lock outlasts its work when the client or the session is closed. */
@Timeout(60)
final class CloseUnderWorkTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  /** Plays a step that cannot be interrupted. */
  private static final class Step {
    final CompletableFuture<Hold> begun = new CompletableFuture<>();
    final CompletableFuture<Boolean> end = new CompletableFuture<>();

    CompletableFuture<Boolean> start(Hold hold) {
      begun.complete(hold);
      return end;
    }

    boolean run(Hold hold) {
      return start(hold).join();
    }
  }

  private final Step step = new Step();

  private LockedCall call() {
    return new LockedCall(cluster.context, "l", LockOptions.defaults());
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private void awaitFree(String lock) {
    cluster.awaitThat("the release of " + lock, () -> cluster.queue(lock + "/").isEmpty());
  }

  private String storedRuns() {
    return cluster.entry("l.once/runs").orElseThrow().value().text();
  }

  @ParameterizedTest
  @ValueSource(strings = {"withLock", "async", "lead", "session", "from within"})
  void renewalsGoOnUntilTheWorkEnds(String way) {
    BackgroundCall.start(
        () ->
            switch (way) {
              case "withLock" -> call().run(step::run);
              case "async" -> call().runAsync(step::start);
              case "lead" ->
                  Leadership.start(cluster.context, "l", LeadOptions.defaults(), step::run);
              case "session" -> session().lock("l").runWhileHeld(step::run);
              default ->
                  call()
                      .run(
                          hold -> {
                            cluster.client.close();
                            return step.run(hold);
                          });
            });
    Hold hold = step.begun.join();
    cluster.client.close();
    cluster.pass(Duration.ofSeconds(55));

    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(hold.lost().join()).isEqualTo(LossReason.CLOSED);
    assertThatThrownBy(() -> hold.held().stops().requireCommittable(0))
        .isInstanceOf(LeaseLostException.class);
    hold.put("checkpoint", "1");
    step.end.complete(true);
    awaitFree("l");
  }

  @Test
  void workThatHangsLosesItsRenewalsAfterAMinuteAndOtherLeasesAtOnce() {
    KeptLease other =
        cluster
            .context
            .leasing()
            .leases()
            .keepAlive(cluster.context.leasing().leases().grant(TTL), event -> {});
    BackgroundCall.start(() -> call().run(step::run));
    step.begun.join();
    cluster.client.close();

    assertThat(other.lossReason()).contains(LossReason.CLOSED);
    assertThatThrownBy(() -> cluster.context.keys().get("k")).hasMessageContaining("closed");
    cluster.pass(Duration.ofSeconds(61));
    assertThat(cluster.member.leaseCount()).isOne();
    cluster.pause(TTL);
    assertThat(cluster.member.leaseCount()).isZero();
    assertThat(RecordedLogs.lines(Level.WARN, "no longer renewed")).hasSize(1);
  }

  @Test
  void theMaximumHoldStillApplies() {
    BackgroundCall.start(() -> call().run(hold -> step.run(hold.atMost(TTL))));
    step.begun.join();
    cluster.client.close();
    cluster.pass(TTL.multipliedBy(2));

    awaitFree("l");
  }

  @ParameterizedTest
  @EnumSource
  void slowWorkKeepsOnlyItsOwnLockOfASession(SimulatedCluster.Way way) {
    cluster.network.hasLockService = way == SimulatedCluster.Way.SERVICE;
    Session session = session();
    Step quick = new Step();
    cluster.member.occupy("busy");
    BackgroundCall.start(() -> session.lock("l").runWhileHeld(step::run));
    BackgroundCall.start(() -> session.lock("quick").runWhileHeld(quick::run));
    BackgroundCall.run(session.lock("busy")::lock);
    CompletableFuture.allOf(step.begun, quick.begun).join();
    cluster.awaitThat("a waiter", () -> cluster.queue("busy/").size() == 2);

    cluster.client.close();
    quick.end.complete(true);

    awaitFree("quick");
    cluster.awaitThat("the waiter leaves", () -> cluster.queue("busy/").size() == 1);
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void neitherACloseNorAnInterruptEndsTheRecordOfAFinishedRun() throws Exception {
    CompletableFuture<Request> read = new CompletableFuture<>();
    var run =
        BackgroundCall.start(
            () ->
                call()
                    .run(
                        hold ->
                            hold.once(
                                "monday", job -> cluster.script(Kind.COMMIT).add(read::complete))));
    read.join();
    cluster.client.close();
    run.interrupt();
    read.join().serve();

    run.failure(LeaseLostException.class);
    assertThat(run.wasInterrupted()).isTrue();
    assertThat(storedRuns()).startsWith("monday");
    awaitFree("l");
  }

  @Test
  void aJobThatClosesItsOwnClientIsRecorded() throws Exception {
    LeasedLocks.take(cluster.context, "l", TTL, TTL)
        .orElseThrow()
        .once("monday", job -> cluster.client.close());

    assertThat(storedRuns()).startsWith("monday");
    awaitFree("l");
  }
}
