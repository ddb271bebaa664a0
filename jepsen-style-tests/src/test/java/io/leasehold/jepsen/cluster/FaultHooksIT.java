package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.MemberChoice;
import io.leasehold.jepsen.client.ProcessNumbers;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the externally visible effects of the fault injection hooks between a member and the
 * operating system.
 */
@Timeout(240)
@Tag("long")
final class FaultHooksIT {
  private static final Duration MAX = Duration.ofSeconds(20);

  @TempDir private Path home;

  private final RunClock clock = new RunClock();

  /** Creates a cluster, or skips the test if this machine cannot run it. */
  private FaultCluster open(FaultBackend backend, int size, FaultHooks hooks) {
    ClusterPlan plan =
        ClusterPlan.of(home.resolve("c"), ServerProgram.LEASEHOLD).withSize(size).withHooks(hooks);
    Skips.unless(backend, plan);
    return backend.open(plan);
  }

  private Client client(Connections connections) {
    return new Client(connections, MemberChoice.pinned("n1"), MAX, new ProcessNumbers(), clock);
  }

  /** Grants a lease, and returns how long it lived by the harness's clock. */
  private Duration lifeOf(FaultCluster cluster, long ttlSeconds) {
    try (Connections connections = new Connections(cluster)) {
      Client client = client(connections);
      Op granted = client.call(new Request.Grant(0, ttlSeconds));
      long lease = granted.answered(Answer.Granted.class).leaseId();
      await("the lease ends")
          .atMost(MAX)
          .ignoreExceptions()
          .until(
              () ->
                  client
                      .call(new Request.TimeToLive(lease, false))
                      .answered(Answer.TimeLeft.class)
                      .isGone());
      return Duration.ofNanos(clock.nowNanos() - granted.invokedNanos());
    }
  }

  @Test
  void aMembersClockRunsAtTheRateThatItWasGiven() throws IOException {
    FaultHooks fast = new FaultHooks(false, false, false, List.of(2.0));
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 1, fast)) {
      cluster.start();
      assertThat(lifeOf(cluster, 8)).isBetween(Duration.ofMillis(3990), Duration.ofMillis(6500));
    }
    try (Stream<Path> left = Files.list(Path.of("/dev/shm"))) {
      assertThat(left.map(Path::toString).filter(file -> file.contains("faketime")))
          .as("left over in shared memory")
          .isEmpty();
    }
  }

  @Test
  void aWallClockJumpsAndLeasesDoNotNotice() throws IOException {
    FaultHooks shim = new FaultHooks(true, false, false, List.of());
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 1, shim)) {
      cluster.start();
      cluster.shim(cluster.member(0)).move(3600);
      assertThat(lifeOf(cluster, 3)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(6));
      cluster.member(0).kill();
      cluster.start();

      assertThat(cluster.shim(cluster.member(0)).readsMoved()).isPositive();
      List<String> lines = Files.readAllLines(cluster.member(0).log());
      OffsetDateTime first = OffsetDateTime.parse(lines.get(0).split(" ", 2)[0]);
      OffsetDateTime last = OffsetDateTime.parse(lines.get(lines.size() - 1).split(" ", 2)[0]);
      assertThat(Duration.between(first, last)).isGreaterThan(Duration.ofMinutes(59));
    }
  }

  @Test
  void aMonotonicClockStandsStillAndLeasesEndInTime() {
    FaultHooks shim = new FaultHooks(true, false, false, List.of());
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 1, shim)) {
      cluster.start();
      cluster.member(0).freeze();
      cluster.shim(cluster.member(0)).holdBack(Duration.ofMillis(1));
      cluster.member(0).thaw();
      assertThat(lifeOf(cluster, 3)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(6));
      assertThat(cluster.shim(cluster.member(0)).readsHeldBack()).isPositive();
    }
  }

  @Test
  void syncsOfDataAreDelayedAndRefused() {
    FaultHooks shim = new FaultHooks(true, false, false, List.of());
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 1, shim)) {
      cluster.start();
      ConcurrentLinkedQueue<String> ended = new ConcurrentLinkedQueue<>();
      cluster.member(0).onUnexpectedExit(exitCode -> ended.add("n1 " + exitCode));
      try (Connections connections = new Connections(cluster)) {
        Client client = client(connections);
        Syncs.of(cluster.member(0)).delay(Duration.ofMillis(400));
        Op slow = client.call(new Request.Put("key", "slow", 0, false));
        assertThat(slow.isOk()).isTrue();
        assertThat(slow.returnedNanos() - slow.invokedNanos()).isGreaterThan(390_000_000L);
        assertThat(cluster.shim(cluster.member(0)).syncsHindered()).isPositive();

        Syncs.of(cluster.member(0)).refuse();
        assertThat(client.call(new Request.Put("key", "lost", 0, false)).isOk()).isFalse();
        assertThat(cluster.shim(cluster.member(0)).syncsHindered()).isPositive();
        await("the member stops itself")
            .atMost(MAX)
            .ignoreExceptions()
            .until(() -> !cluster.member(0).isRunning());
        await("that is told").atMost(MAX).until(() -> ended.contains("n1 1"));

        Syncs.of(cluster.member(0)).heal();
        cluster.start();
        cluster.awaitReady(MAX);
        assertThat(client.call(new Request.Put("key", "well", 0, false)).isOk()).isTrue();
      }
    }
  }

  @Test
  void monotonicClocksBeginFarApartAndMembersAgree() {
    FaultHooks bases = new FaultHooks(false, false, true, List.of());
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 3, bases)) {
      cluster.start();
      assertThat(cluster.leaderNow()).isPresent();
      cluster.member(0).freeze();
      assertThat(cluster.member(0).isFrozen()).isTrue();
      cluster.member(0).thaw();
      cluster.awaitReady(MAX);
    }
  }

  @Test
  void packetsBetweenMembersAreDelayedAndThoseOfClientsAreNot() {
    FaultHooks wires = new FaultHooks(false, true, false, List.of());
    try (FaultCluster cluster = open(FaultBackend.NETNS, 3, wires)) {
      cluster.start();
      cluster.network().degrade(Set.of("n1", "n2", "n3"), LinkQuality.delayed(100, 0));
      try (Connections connections = new Connections(cluster)) {
        Client client = client(connections);
        Op put = client.call(new Request.Put("key", "value", 0, false));
        assertThat(put.isOk()).isTrue();
        assertThat(put.returnedNanos() - put.invokedNanos()).isGreaterThan(190_000_000L);
        assertThat(cluster.network().hindered()).isPositive();
        Conditions.await(
            "a client's call is faster than the delay allows",
            MAX,
            () -> {
              long before = clock.nowNanos();
              cluster.member(0).status();
              return clock.nowNanos() - before < 190_000_000L;
            });
      }
      cluster.network().heal();
      cluster.awaitReady(MAX);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWhoseDiskHangsEndsItsStreamsAndIsNamed(boolean isLeader) throws Exception {
    FaultHooks shim = new FaultHooks(true, false, false, List.of());
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 3, shim)) {
      cluster.start();
      cluster.awaitReady(MAX);
      MemberProcess leader = cluster.leader();
      MemberProcess hanging = isLeader ? leader : cluster.othersThan(leader).get(0);
      ManagedChannel toHanging = hanging.channel();
      ManagedChannel toOther = cluster.othersThan(hanging).get(0).channel();
      var watch = WatchGrpc.newBlockingV2Stub(toHanging).watch();
      WatchCreateRequest.Builder key =
          WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("lock"));
      watch.write(WatchRequest.newBuilder().setCreateRequest(key).build());
      assertThat(watch.read().getCreated()).isTrue();
      AcquireRequest acquire =
          AcquireRequest.newBuilder().setName(key.getKey()).setTtl(600).setWaitMillis(-1).build();
      LocksGrpc.newBlockingStub(toOther).acquire(acquire);
      var waiter = LocksGrpc.newBlockingV2Stub(toHanging).exchange();
      LockRequest.Builder join = LockRequest.newBuilder().setId(1).setAcquire(acquire);
      waiter.write(LockRequests.newBuilder().addRequests(join).build());
      await("the waiter is queued")
          .atMost(MAX)
          .until(() -> waiter.read().toString().contains("QUEUED"));

      Syncs.of(hanging).delay(Duration.ofMinutes(5));
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).build();
      KVGrpc.newBlockingStub(toOther).put(put);

      assertThatThrownBy(() -> watch.read(MAX.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("fallen behind");
      assertThatThrownBy(() -> waiter.read(MAX.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("fallen behind");
      await("the others serve")
          .atMost(MAX)
          .ignoreExceptions()
          .until(() -> KVGrpc.newBlockingStub(toOther).put(put).hasHeader());
      URI ready = URI.create("http://" + hanging.endpoint() + "/readyz");
      assertThat(
              HttpClient.newHttpClient()
                  .send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.ofString())
                  .body())
          .contains("the disk is stalled");
      for (ManagedChannel asked : List.of(toOther, toHanging)) {
        assertThat(
                InsightGrpc.newBlockingStub(asked)
                    .examine(ExamineRequest.getDefaultInstance())
                    .getFindingsList())
            .anyMatch(
                found ->
                    found.getMember().equals(hanging.name())
                        && found.getText().contains("the disk is stalled"));
      }
    }
  }

  @Test
  void killedOrStoppedMemberIsNotAnUnexpectedExit() {
    try (FaultCluster cluster = open(FaultBackend.PROCESS, 1, FaultHooks.NONE)) {
      ConcurrentLinkedQueue<String> ended = new ConcurrentLinkedQueue<>();
      cluster.member(0).onUnexpectedExit(exitCode -> ended.add("n1"));
      cluster.start();
      cluster.member(0).kill();
      cluster.start();
      cluster.member(0).stop();

      assertThat(ended).isEmpty();
    }
  }
}
