package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.HandOverResult;
import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Priority;
import io.leasehold.client.Session;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(90)
@Tag("cluster")
final class HandOverTest {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(3);

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @AutoClose
  private final LeaseClient client =
      LeaseClient.connect(cluster.endpoints().toArray(String[]::new));

  @Test
  void holderThatMissesADeadlineLosesAllItsLocksBeforeItsSuccessorStartsAlsoUnderANewLeader()
      throws Exception {
    try (Session session = client.openSession(Duration.ofSeconds(4))) {
      var asked = session.lock("asked");
      var other = session.lock("other");
      asked.lock();
      other.lock();
      HandOverResult result =
          client.handOver("asked").reason("upgrade").within(Duration.ofMillis(500)).request();
      assertThat(result.leaseKeys())
          .containsExactly(asked.key().orElseThrow(), other.key().orElseThrow());
      assertThat(asked.handOverRequested().get().reason()).isEqualTo("upgrade");
      cluster.kill(cluster.leader());
      try (Hold successor = client.tryHold("asked", MINUTE, MINUTE).orElseThrow()) {
        assertThat(asked.isHeld() || other.isHeld()).isFalse();
        assertThat(successor.fencingToken()).isGreaterThan(result.token());
        assertThat(successor.isHandOverRequested()).isFalse();
      }
    }
  }

  @Test
  void leaderResignsForABetterCandidateOnceItsWorkHasEnded() throws Exception {
    BlockingQueue<Hold> terms = new LinkedBlockingQueue<>();
    CompletableFuture<Void> workEnds = new CompletableFuture<>();
    Leadership worse =
        client.lead(
            "e",
            LeadOptions.defaults().ttl(MINUTE),
            hold -> {
              terms.add(hold);
              workEnds.join();
            });
    Hold term = terms.take();
    LeadOptions options =
        LeadOptions.defaults().ttl(MINUTE).priority(Priority.of(2).after(Duration.ofMillis(50)));
    Leadership better =
        client.lead(
            "e",
            options,
            hold -> {
              terms.add(hold);
              new CountDownLatch(1).await();
            });

    assertThat(term.handOverRequested().get().reason()).contains("priority 2");
    assertThat(term.confirmHeld()).isTrue();
    workEnds.complete(null);

    assertThat(terms.take().fencingToken()).isGreaterThan(term.fencingToken());
    assertThat(better.isLeader()).isTrue();
    assertThat(worse.isLeader()).isFalse();
  }
}
