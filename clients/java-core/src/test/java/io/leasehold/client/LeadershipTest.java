package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** Tests {@link LeaseClient#lead} with work that ends when the test lets it. */
@Timeout(60)
final class LeadershipTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private record Term(
      Hold hold, CompletableFuture<Void> interrupted, CompletableFuture<Void> end) {}

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Queue<Term> terms = new ConcurrentLinkedQueue<>();

  private Leadership lead(HeldTask<Exception> work) {
    return Leadership.start(cluster.context, "e", LeadOptions.defaults(), work);
  }

  private void work(Hold hold) throws ExecutionException {
    Term term = new Term(hold, new CompletableFuture<>(), new CompletableFuture<>());
    terms.add(term);
    try {
      term.end.get();
    } catch (InterruptedException e) {
      term.interrupted.complete(null);
      term.end.join();
    }
  }

  /**
   * Time slows down once there is a key, so that the term does not grow long before its work
   * begins.
   */
  private Term nextTerm() {
    cluster.awaitThat(
        "a term begins",
        () -> {
          cluster.pass(Duration.ofMillis(cluster.queue("e/").isEmpty() ? 50 : 5));
          return !terms.isEmpty();
        });
    return terms.remove();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hand-over", "risk", "resignation", "close"})
  void aLeaderKeepsItsKeyUntilItsWorkHasStopped(String cause) throws Exception {
    Leadership leadership = lead(this::work);
    Term term = nextTerm();
    switch (cause) {
      case "hand-over" -> cluster.member.handOver("e", "deploy", Duration.ZERO);
      case "resignation" -> term.hold.close();
      case "close" -> BackgroundCall.run(leadership::close);
      default -> {
        cluster.fallSilent();
        cluster.passUntil("the risk", () -> term.hold.held().stops().riskMark() > 0);
        cluster.speak();
      }
    }
    term.interrupted.join();
    cluster.passUntil("a warning", () -> !RecordedLogs.lines(Level.WARN, "still runs").isEmpty());
    cluster.pass(LONG);
    assertThatThrownBy(term.hold::requireHeld).isInstanceOf(LeaseLostException.class);
    term.hold.put("checkpoint", "1");
    assertThat(cluster.queue("e/"))
        .extracting(entry -> entry.value().text())
        .containsExactly("simulated");
    assertThat(leadership.ended()).isNotDone();
    assertThat(leadership.isLeader()).isFalse();

    term.end.complete(null);
    if (cause.equals("close")) {
      leadership.await();
      assertThat(cluster.member.leaseCount()).isZero();
    } else {
      assertThat(nextTerm().hold.requireHeld()).isGreaterThan(term.hold.fencingToken());
      assertThat(leadership.isLeader()).isTrue();
      assertThat(RecordedLogs.lines(Level.WARN, "campaigns again")).isEmpty();
    }
  }

  @Test
  void anEmptyNameIsRefusedAtOnce() {
    assertThatThrownBy(
            () -> Leadership.start(cluster.context, "", LeadOptions.defaults(), hold -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aStandbyWorksAfterARefusalAnOutageAndADay() {
    cluster.member.occupy("e");
    cluster.refuse(Kind.COMMIT);
    Leadership leadership = lead(this::work);
    cluster.passUntil("it waits", () -> cluster.queue("e/").size() == 2);
    cluster.fallSilent();
    cluster.pass(LONG);
    cluster.pause(Duration.ofDays(2));
    cluster.speak();
    assertThat(leadership.isLeader()).isFalse();
    cluster.member.delete("e/beef");
    assertThat(nextTerm().hold.confirmHeld()).isTrue();
  }

  @Test
  void workThatEndsByItselfResignsAndBacksOff() {
    lead(this::work);
    Term term = nextTerm();
    for (int seconds : List.of(1, 2, 4, 8, 10, 10)) {
      RecordedLogs.clear();
      if (seconds < 4) {
        term.end.complete(null);
      } else {
        term.end.completeExceptionally(new IOException());
      }
      cluster.awaitThat(
          "a warning",
          () -> !RecordedLogs.lines(Level.WARN, "again in " + seconds + " s").isEmpty());
      cluster.pass(Duration.ofSeconds(seconds).minusMillis(100));
      assertThat(cluster.queue("e/")).isEmpty();
      term = nextTerm();
    }
  }

  @Test
  void eachTermStartsWithTheThreadLocalValuesOfTheCaller() {
    ThreadLocal<String> context = new InheritableThreadLocal<>();
    context.set("caller");
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    lead(
        hold -> {
          seen.add(context.get());
          context.set("an earlier term");
          work(hold);
        });
    nextTerm().end.complete(null);
    nextTerm();

    assertThat(seen).containsExactly("caller", "caller");
  }

  @Test
  void theWorkMayCloseItsOwnLeadership() throws Exception {
    CompletableFuture<Leadership> own = new CompletableFuture<>();
    own.complete(
        lead(
            hold -> {
              own.join().close();
              new CountDownLatch(1).await();
            }));
    own.join().await();
    assertThat(cluster.member.leaseCount()).isZero();
  }

  @Test
  void leaderAndStandbyEndWithTheirClient() throws Exception {
    List<Leadership> both = List.of(lead(this::work), lead(this::work));
    Term term = nextTerm();
    cluster.client.close();
    term.interrupted.join();
    assertThat(cluster.entry(term.hold.key().text())).isPresent();
    term.end.complete(null);
    for (Leadership one : both) {
      one.await();
    }
    cluster.awaitThat("all keys are gone", () -> cluster.queue("e/").isEmpty());
  }
}
