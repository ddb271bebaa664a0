package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.spring.integration.LeaseLeaderInitiator;
import io.leasehold.testkit.LeaseholdCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Tests candidates of two processes that campaign for one role. */
@Timeout(120)
@Tag("tools")
final class LeaderInitiatorIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static final Duration TTL = Duration.ofSeconds(3);

  private final List<Object> events = new CopyOnWriteArrayList<>();
  private final List<Object> otherEvents = new CopyOnWriteArrayList<>();
  @AutoClose private LeaseClient client;
  private String role;

  @BeforeEach
  void connect(TestInfo test) {
    role = test.getDisplayName();
    client =
        LeaseClient.builder()
            .endpoints(cluster.endpoints())
            .requestTimeout(Duration.ofSeconds(2))
            .build();
  }

  private LeaseLeaderInitiator start(Candidate candidate, List<Object> published) {
    LeaseLeaderInitiator initiator = new LeaseLeaderInitiator(client, candidate, "leaders/", TTL);
    initiator.setApplicationEventPublisher(published::add);
    initiator.start();
    return initiator;
  }

  private static void awaitEvents(List<Object> published, Class<?>... types) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () -> assertThat(published).extracting(Object::getClass).isEqualTo(List.of(types)));
  }

  @Test
  void leadershipPassesOnWhenItIsYieldedOrStopped() {
    LeaseLeaderInitiator first = start(new DefaultCandidate("first", role), events);
    awaitEvents(events, OnGrantedEvent.class);
    assertThat(first.getContext().isLeader()).isTrue();
    assertThat(first.getContext().getRole()).isEqualTo(role);

    LeaseLeaderInitiator second = start(new DefaultCandidate("second", role), otherEvents);
    assertThat(second.getContext().isLeader()).isFalse();
    // Without a rival in the queue, the first candidate would lead again.
    Read queue = Read.of(KeyRange.prefix(Bytes.of("leaders/" + role + "/")));
    await().until(() -> client.keys().read(queue).count() == 2);
    assertThat(otherEvents).isEmpty();
    first.getContext().yield();
    awaitEvents(otherEvents, OnGrantedEvent.class);
    awaitEvents(events, OnGrantedEvent.class, OnRevokedEvent.class);
    assertThat(second.getContext().isLeader()).isTrue();
    assertThat(first.getContext().isLeader()).isFalse();

    second.stop();
    assertThat(second.isRunning()).isFalse();
    awaitEvents(otherEvents, OnGrantedEvent.class, OnRevokedEvent.class);
    awaitEvents(events, OnGrantedEvent.class, OnRevokedEvent.class, OnGrantedEvent.class);
    first.stop();
    first.stop();
  }

  @Test
  void leadershipIsRevokedBeforeAnotherCandidateCanLead() {
    LeaseLeaderInitiator initiator = start(new DefaultCandidate("only", role), events);
    awaitEvents(events, OnGrantedEvent.class);
    cluster.members().forEach(cluster::pause);
    awaitEvents(events, OnGrantedEvent.class, OnRevokedEvent.class);
    assertThat(initiator.getContext().isLeader()).isFalse();
    cluster.restore();
    // It resigned the leadership that was at risk, and leads again.
    awaitEvents(events, OnGrantedEvent.class, OnRevokedEvent.class, OnGrantedEvent.class);
    initiator.stop();
  }

  /** Does the leader's work in the callback, until it is interrupted. */
  private static final class Worker extends AbstractCandidate {
    final CountDownLatch begun = new CountDownLatch(1);
    final List<String> calls = new CopyOnWriteArrayList<>();

    Worker(String role) {
      super("worker", role);
    }

    @Override
    public void onGranted(Context context) throws InterruptedException {
      begun.countDown();
      try {
        new CountDownLatch(1).await();
      } finally {
        calls.add("ended");
      }
    }

    @Override
    public void onRevoked(Context context) {
      calls.add("revoked");
    }
  }

  @Test
  void aCandidateThatWorksInItsCallbackIsInterrupted() throws Exception {
    Worker worker = new Worker(role);
    LeaseLeaderInitiator initiator = start(worker, events);
    worker.begun.await();
    initiator.stop();
    assertThat(worker.calls).containsExactly("ended", "revoked");
    assertThat(events).extracting(Object::getClass).isEqualTo(List.of(OnRevokedEvent.class));
  }

  @Test
  void aCandidateThatFailsInAnyWayResigns() {
    AtomicInteger terms = new AtomicInteger();
    Candidate failing =
        new AbstractCandidate("failing", role) {
          @Override
          public void onGranted(Context context) throws InterruptedException {
            if (terms.incrementAndGet() == 1) {
              throw new InterruptedException("of its own");
            }
          }

          @Override
          public void onRevoked(Context context) {}
        };
    LeaseLeaderInitiator initiator = start(failing, events);
    awaitEvents(events, OnRevokedEvent.class, OnGrantedEvent.class);
    initiator.stop();
  }

  @Test
  void theLastEventAfterASlowListenerIsARevocation() {
    CompletableFuture<Void> isStarting = new CompletableFuture<>();
    CompletableFuture<Void> isRevoked = new CompletableFuture<>();
    LeaseLeaderInitiator initiator =
        new LeaseLeaderInitiator(client, new DefaultCandidate("slow", role), "leaders/", TTL);
    initiator.setApplicationEventPublisher(
        event -> {
          if (event instanceof OnGrantedEvent) {
            isStarting.complete(null);
            isRevoked.join();
          }
          events.add(event);
          isRevoked.complete(null);
        });
    initiator.start();
    isStarting.join();
    initiator.stop();
    awaitEvents(events, OnRevokedEvent.class, OnGrantedEvent.class, OnRevokedEvent.class);
  }

  @Test
  void aCandidateThatHangsWhenItIsRevokedIsSucceeded() {
    CompletableFuture<Void> isOver = new CompletableFuture<>();
    Candidate hanging =
        new DefaultCandidate("hanging", role) {
          @Override
          public void onRevoked(Context context) {
            isOver.join();
          }
        };
    LeaseLeaderInitiator first = start(hanging, events);
    awaitEvents(events, OnGrantedEvent.class);
    List<Object> ofSecond = new CopyOnWriteArrayList<>();
    LeaseLeaderInitiator second = start(new DefaultCandidate("second", role), ofSecond);
    try {
      first.stop();
      awaitEvents(ofSecond, OnGrantedEvent.class);
    } finally {
      isOver.complete(null);
      second.stop();
    }
  }

  @Test
  void aCandidateMayStopItsInitiator() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    LeaseLeaderInitiator[] initiator = new LeaseLeaderInitiator[1];
    CountDownLatch isThere = new CountDownLatch(1);
    initiator[0] =
        start(
            new DefaultCandidate("once", role) {
              @Override
              public void onGranted(Context context) {
                awaitLatch(isThere);
                initiator[0].stop();
                stopped.countDown();
              }
            },
            events);
    isThere.countDown();
    long begin = System.nanoTime();
    stopped.await();
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(TTL);
    assertThat(initiator[0].isRunning()).isFalse();
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
