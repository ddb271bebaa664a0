package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.it.Candidate;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.conformance.LoadBalancer.Balance;
import io.leasehold.conformance.LoadBalancer.Kind;
import io.leasehold.harness.Background;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests all clients behind a load balancer: with late answers, a hanging member, and no affinity.
 */
@Timeout(600)
@Tag("tools")
final class LoadBalancerConformanceIT {
  private static final Duration TTL = Duration.ofSeconds(10);

  /** No renewal is due during a test, so only a stream can report a change. */
  private static final Duration LONG_TTL = Duration.ofHours(1);

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static LeaseClient rival;

  private final List<Adapter> clients = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() {
    cluster = LoopbackCluster.start(home.resolve("cluster"));
    rival = LeaseClient.connect(cluster.leader().machine().client().toString());
  }

  @AfterEach
  void stopClients() {
    clients.forEach(Adapter::close);
    clients.clear();
  }

  @Test
  void locksStayAliveWhenEveryAnswerIsLate() throws IOException {
    answerLate(Kind.HAPROXY_HTTP);
  }

  @Test
  void clientsLeaveTheStreamsOfAFrozenFollower() throws IOException {
    freezeFollowers(Kind.HAPROXY_HTTP);
  }

  @Test
  void locksAndHandOversNeedNoAffinity() {
    lockWithoutAffinity(Kind.HAPROXY_HTTP);
  }

  @ParameterizedTest
  @EnumSource(names = {"HAPROXY_TCP", "NGINX"})
  @Tag("long")
  void theSameHoldsForOtherLoadBalancers(Kind kind) throws IOException {
    answerLate(kind);
    stopClients();
    freezeFollowers(kind);
    stopClients();
    lockWithoutAffinity(kind);
  }

  /** nginx has no health checks, so every renewal may meet the frozen member again. */
  @Test
  @Tag("long")
  void noLockIsAtRiskWhileAFollowerStaysFrozenBehindNginx() throws IOException {
    List<MemberProcess> followers = cluster.othersThan(cluster.leader());
    try (LoadBalancer balancer =
        new LoadBalancer(Kind.NGINX, Balance.ROUND_ROBIN, followers, home)) {
      connectAll(balancer);
      for (Adapter client : clients) {
        client.hold("lock", client.name, TTL);
        // The requests of a view get between the attempts of a renewal.
        client.await("instances " + client.name, "");
      }

      for (MemberProcess follower : followers) {
        follower.freeze();
        try {
          Conditions.letPass(TTL.multipliedBy(3));
        } finally {
          follower.thaw();
          cluster.awaitReady();
        }
      }

      // A lock that was ever at risk would say "signalled".
      Parallel.each(clients, client -> assertThat(client.state(client.name)).matches("alive \\d+"));
    }
  }

  @Test
  @Tag("long")
  void aThousandWaitersOfEachClientNeedNoAffinity() throws IOException {
    try (LoadBalancer balancer =
        new LoadBalancer(Kind.HAPROXY_HTTP, Balance.LEAST_CONNECTIONS, cluster.members(), home)) {
      connectAll(balancer);
      for (Adapter client : clients) {
        List<String> locks = IntStream.range(0, 1000).mapToObj(i -> client.name + "/" + i).toList();
        List<Hold> taken =
            locks.stream()
                .map(lock -> Background.call(() -> rival.tryHold(lock, SOON, LONG_TTL)))
                .toList()
                .stream()
                .map(hold -> hold.join().orElseThrow())
                .toList();
        locks.forEach(lock -> client.acquire("lock", lock, LONG_TTL));
        awaitKeys(client.name, 2000);

        taken.forEach(Hold::close);

        locks.forEach(client::awaitHeld);
      }
    }
  }

  private void answerLate(Kind kind) throws IOException {
    try (LoadBalancer balancer =
        new LoadBalancer(kind, Balance.ROUND_ROBIN, cluster.members(), home)) {
      Parallel.each(
          Language.all(),
          language -> {
            try (Network slow = Network.to(Collections.nCopies(5, balancer.addressFor(language)))) {
              Adapter client = connect(language, slow.endpoints());
              long token = client.hold("lock", client.name, TTL);

              slow.delayAnswers(Duration.ofMillis(1300));
              client.acquire("lock", client.name + "-late", TTL);
              Conditions.letPass(TTL.plusSeconds(5));

              // A lock that was ever at risk would say "signalled".
              assertThat(client.state(client.name)).isEqualTo("alive " + token);
              client.awaitHeld(client.name + "-late");
            }
          });
    }
  }

  /** Only followers are behind the balancer, so each stream meets a frozen one. */
  private void freezeFollowers(Kind kind) throws IOException {
    List<MemberProcess> followers = cluster.othersThan(cluster.leader());
    try (LoadBalancer balancer = new LoadBalancer(kind, Balance.ROUND_ROBIN, followers, home)) {
      connectAll(balancer);
      for (MemberProcess follower : followers) {
        Map<Adapter, Runnable> checks = new ConcurrentHashMap<>();
        Parallel.each(
            clients,
            client -> checks.put(client, openStreams(client, client.name + follower.name())));
        follower.freeze();
        try {
          Parallel.each(clients, client -> checks.get(client).run());
        } finally {
          follower.thaw();
          cluster.awaitReady();
        }
      }
    }
  }

  /** Returns a check that the client learns of a loss, a grant, a leader and an instance. */
  private static Runnable openStreams(Adapter client, String name) throws InterruptedException {
    String office = client.name + "-election";
    long kept = client.hold("lock", name + "-kept", TTL);
    client.hold("lock", name + "-broken", LONG_TTL);
    Hold taken = queueBehindRival(client, name + "-awaited");
    client.await("leader " + office, "");
    client.await("instances " + client.name, "");
    return () -> {
      assertThat(rival.breakLock(name + "-broken")).isTrue();
      taken.close();
      var election = new Candidate(rival, office, name, LONG_TTL);
      var instance =
          rival
              .registry("services/")
              .register(new ServiceInstance(client.name, name, "up"), LONG_TTL);

      client.await("state " + name + "-broken", "lost .*");
      client.awaitHeld(name + "-awaited");
      client.await("leader " + office, name);
      client.await("instances " + client.name, name + " up");
      assertThat(client.awaitHeld(name + "-kept")).isEqualTo(kept);
      election.close();
      instance.close();
    };
  }

  private void lockWithoutAffinity(Kind kind) {
    // With a balancer of its own, a client's acquires always avoid the member of its stream.
    Parallel.each(
        Language.all(),
        language -> {
          try (LoadBalancer balancer =
              new LoadBalancer(kind, Balance.LEAST_CONNECTIONS, cluster.members(), home)) {
            Adapter client = connect(language, balancer.addressFor(language).toString());
            queueBehindRival(client, client.name).close();
            client.awaitHeld(client.name);

            assertThat(rival.handOver(client.name).reason("deploy").request().isTold()).isTrue();
            client.await("asked " + client.name, "deploy 0");
            client.run("release " + client.name);
            awaitKeys(client.name, 0);
          }
        });
  }

  private static Hold queueBehindRival(Adapter client, String lock) throws InterruptedException {
    Hold taken = rival.tryHold(lock, SOON, LONG_TTL).orElseThrow();
    client.acquire("lock", lock, LONG_TTL);
    awaitKeys(lock, 2);
    return taken;
  }

  private static void awaitKeys(String lock, int count) {
    ConformanceIT.awaitKeys(rival, lock, count);
  }

  private void connectAll(LoadBalancer balancer) {
    Parallel.each(
        Language.all(), language -> connect(language, balancer.addressFor(language).toString()));
  }

  private Adapter connect(Language language, String endpoints) {
    Adapter client =
        new Adapter(language, Long.toHexString(System.nanoTime()), endpoints, Map.of());
    clients.add(client);
    client.await("holder none", "");
    return client;
  }
}
