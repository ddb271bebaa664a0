package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.ElectionEvent;
import io.leasehold.client.HandOverResult;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaderElection;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Priority;
import io.leasehold.client.Session;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(90)
@Tag("cluster")
@SuppressWarnings("deprecation") // Deprecated calls must keep working.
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
  void leaderResignsForABetterCandidateUnlessItsCodeDecides() throws Exception {
    BlockingQueue<ElectionEvent> events = new LinkedBlockingQueue<>();
    Duration soon = Duration.ofMillis(50);
    try (LeaderElection worst = client.campaign("e", "worst", MINUTE, events::add)) {
      assertThat(events.take()).isInstanceOf(ElectionEvent.Elected.class);
      try (LeaderElection better =
          client.campaign("e", "better", MINUTE, Priority.of(1).after(soon), event -> {})) {
        assertThat(((ElectionEvent.Deposed) events.take()).reason())
            .startsWith("asked to hand over");
        assertThat(better.awaitLeadership(MINUTE)).isTrue();
        Hold term = better.leadership().orElseThrow();
        var request = term.handOverRequested();
        try (LeaderElection best =
            client.campaign("e", "best", MINUTE, Priority.of(2).after(soon), event -> {})) {
          assertThat(request.get().reason()).contains("priority 2");
          assertThat(better.confirmLeader()).isTrue();
          term.close();
          assertThat(best.awaitLeadership(MINUTE)).isTrue();
          assertThat(best.fencingToken()).isGreaterThan(term.fencingToken());
          assertThat(worst.isLeader()).isFalse();
        }
      }
    }
  }
}
