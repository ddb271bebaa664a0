package io.leasehold.cli.it;

import static io.leasehold.cli.it.Operator.NO_LOCK_DELAY;
import static io.leasehold.cli.it.Operator.failure;
import static io.leasehold.cli.it.Operator.output;
import static io.leasehold.cli.it.Operator.restore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyCache;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leader;
import io.leasehold.client.LeaderView;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Operation;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Priority;
import io.leasehold.client.Session;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.Watcher;
import io.leasehold.client.it.Candidate;
import io.leasehold.harness.Background;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients whose cluster is restored or set up again, or whose endpoints name two clusters.
 */
@Timeout(300)
@Tag("tools")
final class IncarnationsIT {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Duration TTL = Duration.ofMinutes(3);

  /** Less than a restore adds to the revision. */
  private static final long BUMPED = 1_000_000_000;

  /** On a busy machine, a new JVM can spend the default on loading classes. */
  private static final String PATIENT = "--command-timeout=20s";

  /**
   * An observer rightly gives up after its timeout, so that must cover the time that a member may
   * take to start.
   */
  private static final String THROUGH_A_RESTART = "--command-timeout=60s";

  @TempDir Path home;

  private LoopbackCluster cluster(String name) {
    return LoopbackCluster.start(Server.LEASEHOLD, home.resolve(name), "256m", 1);
  }

  private Path save(LoopbackCluster cluster) {
    Path file = home.resolve("backup.db");
    output(cluster.endpoints(), "snapshot", "save", file.toString());
    return file;
  }

  private static void restoreInto(LoopbackCluster cluster, Path file) {
    MemberProcess member = cluster.member(0);
    member.kill();
    member.wipe();
    output("", restore(member, file, NO_LOCK_DELAY));
    member.start();
    cluster.awaitReady();
  }

  private static long count(LeaseClient client, String prefix) {
    return client.keys().read(Read.of(KeyRange.prefix(Bytes.of(prefix)))).count();
  }

  @Test
  void locksThatWereReleasedAfterTheBackupAreNeitherTakenAgainNorLeftBlocked() throws Exception {
    try (LoopbackCluster cluster = cluster("cluster");
        LeaseClient clientA = LeaseClient.builder(cluster.endpoints()).namespace("team/").build();
        LeaseClient clientB = LeaseClient.builder(cluster.endpoints()).namespace("team/").build();
        Session a = clientA.openSession(TTL)) {
      assertThat(a.lock("one").tryLock()).isTrue();
      assertThat(a.lock("two").tryLock()).isTrue();
      CompletableFuture<Optional<Hold>> waiting =
          Background.call(() -> clientB.tryHold("two", TTL, TTL));
      Conditions.await("B waits", SOON, () -> count(clientA, "two/") == 2);
      Path file = save(cluster);
      a.lock("one").unlock();
      a.lock("two").unlock();
      Hold ofB = waiting.get().orElseThrow();

      restoreInto(cluster, file);

      // B keeps its lock only if A's key is gone before B checks.
      if (a.lock("two").tryLock()) {
        assertThat(a.lock("two").fencingToken()).isGreaterThan(BUMPED);
        assertThat(ofB.confirmHeld()).isFalse();
      }
      try (Hold one = clientB.tryHold("one", SOON, TTL).orElseThrow()) {
        assertThat(one.fencingToken()).isGreaterThan(BUMPED);
      }
      assertThat(a.state()).isEqualTo(LeaseState.ALIVE);
    }
  }

  @Test
  void cachesAndObserversReloadAfterTheClusterIsRecreated() throws Exception {
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    try (LoopbackCluster cluster = cluster("cluster");
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      for (int i = 0; i < 20; i++) {
        client.keys().put(Bytes.of("app/old"), Bytes.of("former"));
      }
      client
          .keys()
          .put("app/4d", "first leader", client.leases().grant(Duration.ofHours(1), 77).id());
      Watcher unused = client.watches().watch(KeyRange.prefix(Bytes.of("app/")), 0, events::add);
      try (KeyCache cache = client.cache("app/", entries -> {});
          LeaderView view = client.observe("app", leader -> {});
          ChildProcess watch =
              LeasectlProcess.start(
                  cluster.endpoints(), THROUGH_A_RESTART, "watch", "app/old", "--rev=21");
          ChildProcess listen =
              LeasectlProcess.start(
                  cluster.endpoints(), THROUGH_A_RESTART, "elect", "--listen", "app")) {
        watch.awaitOutput("former");
        listen.awaitOutput("first leader");
        assertThat(listen.output()).doesNotContain("former");
        MemberProcess member = cluster.member(0);
        member.kill();
        member.wipe();
        member.start();
        cluster.awaitReady();

        assertThat(events.poll(SOON.toSeconds(), TimeUnit.SECONDS))
            .isInstanceOf(WatchEvent.Compacted.class);
        client.keys().put("app/4e", "latter", client.leases().grant(Duration.ofHours(1), 78).id());
        assertThat(events.poll(SOON.toSeconds(), TimeUnit.SECONDS))
            .isInstanceOf(WatchEvent.Changed.class);
        Conditions.await(
            "the cache has the new key alone",
            SOON,
            () ->
                cache.entries().stream()
                    .map(one -> one.key().text())
                    .toList()
                    .equals(List.of("app/4e")));
        Conditions.await(
            "the observer knows the new leader",
            SOON,
            () -> view.leader().equals(Optional.of(new Leader("latter", 2))));
        listen.awaitOutput("latter");
        assertThat(watch.awaitExit(SOON)).isEqualTo(5);
        assertThat(watch.output()).contains("restored from a backup or re-created");
      }
    }
  }

  @Test
  @Tag("long")
  void endpointsOfTwoClustersTakeNoLockAndAreReported() {
    try (LoopbackCluster own = cluster("own");
        LoopbackCluster other = cluster("other")) {
      String both = own.endpoints() + "," + other.endpoints();
      assertThat(failure(both, PATIENT, "lock", "nightly", "--", "true"))
          .contains("different clusters", other.endpoints());
      assertThat(failure(both, PATIENT, "elect", "web", "me")).contains("different clusters");
      for (String command : List.of("endpoint status", "endpoint health", "doctor")) {
        assertThat(failure(both, (PATIENT + " " + command).split(" ", -1)))
            .as(command)
            .containsPattern("(?s)" + other.endpoints() + ".*it belongs to cluster");
      }
    }
  }

  @Test
  @Tag("long")
  void aClientMovesOnlyToASuccessorOfItsLeaderlessCluster() throws Exception {
    try (LoopbackCluster own = cluster("own");
        LoopbackCluster other = cluster("other")) {
      other.member(0).kill();
      try (LeaseClient client =
              LeaseClient.builder(own.endpoints(), other.endpoints())
                  .requestTimeout(Duration.ofSeconds(4))
                  .build();
          Hold hold = client.tryHold("nightly", SOON, TTL).orElseThrow()) {
        Path file = save(own);
        other.member(0).start();
        other.awaitReady();
        own.member(0).kill();
        assertThatThrownBy(() -> client.keys().put(Bytes.of("k"), Bytes.of("v")))
            .isInstanceOf(LeaseholdException.class)
            .hasMessageContaining(other.endpoints() + ": leasehold: not the expected history");
        assertThat(other.member(0).status().getHeader().getRevision()).isEqualTo(1);
        assertThat(hold.isHeld()).isTrue();

        restoreInto(other, file);
        Conditions.await("the successor confirms the lock", SOON, hold::confirmHeld);
        assertThat(client.keys().put(Bytes.of("k"), Bytes.of("v"))).isGreaterThan(BUMPED);
      }
    }
  }

  @Test
  void aWaiterKeepsItsPriorityThroughARestore() throws Exception {
    try (LoopbackCluster cluster = cluster("cluster");
        LeaseClient client = LeaseClient.connect(cluster.endpoints());
        Hold holder = client.tryHold("e", SOON, TTL).orElseThrow();
        Candidate better =
            new Candidate(
                client,
                "e",
                LeadOptions.defaults()
                    .ttl(TTL)
                    .value("better")
                    .priority(Priority.of(1).after(Duration.ofMillis(50))))) {
      Conditions.await("it waits", SOON, () -> count(client, "e/") == 2);
      restoreInto(cluster, save(cluster));
      Read newest = Read.of(KeyRange.prefix(Bytes.of("e/"))).order(Operation.Order.NEWEST_FIRST);
      Conditions.await(
          "it waits again",
          SOON,
          () -> client.keys().read(newest).entries().get(0).createRevision() > BUMPED);
      var worse = Background.call(() -> client.tryHold("e", TTL, TTL));
      Conditions.await("another waits", SOON, () -> count(client, "e/") == 3);
      var unused =
          client
              .handOver("e")
              .to(Long.toHexString(client.keys().read(newest).entries().get(0).leaseId()))
              .request();
      assertThat(holder.release()).isTrue();

      try (Hold next = worse.get().orElseThrow()) {
        assertThat(next.handOverRequested().get(SOON.toSeconds(), TimeUnit.SECONDS).reason())
            .contains("priority 1");
      }
      assertThat(better.nextTerm(SOON)).isPresent();
    }
  }
}
