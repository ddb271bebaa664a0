package io.leasehold.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Partitions;
import io.leasehold.client.RefusedException;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that leaks of leases, locks, waiters and watchers end in refusals, and cost no lock. */
@Tag("cluster")
final class LeaksIT {
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String LEASES = "the cluster has reached its memory limit for leases";
  private static final String LOCKS =
      "this member has reached its memory limit for held locks and waiters";
  private static final String WATCHERS = "this member has reached its memory limit for watchers";

  @TempDir Path home;

  @Test
  @Timeout(180)
  void onTheSmallestHeapThroughAFollower() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "78m", 2)) {
      leakEachKind(cluster, cluster.follower());
    }
  }

  @Test
  @Tag("long")
  @Timeout(900)
  void onTheChartsHeapWhoseStateThenOpensOnASmallerOne() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "410m", 1)) {
      MemberProcess member = cluster.member(0);
      leakEachKind(cluster, member);

      member.kill();
      member.jvmOptions().add("-Xmx256m");
      member.start();
      cluster.awaitReady();
      assertThat(fill(member, "leases")).isGreaterThan(1.5);
      assertThatThrownBy(() -> member.grant(0, 60)).hasMessageContaining(LEASES);
    }
  }

  /** Ends with all three limits reached at once. */
  private static void leakEachKind(LoopbackCluster cluster, MemberProcess member) throws Exception {
    try (LeaseClient client = LeaseClient.connect(member.endpoint());
        Hold kept = hold(client, "kept");
        LeakingClient watchers = new LeakingClient(member);
        LeakingClient locks = new LeakingClient(member);
        LeakingClient leases = new LeakingClient(member)) {
      CompletableFuture<Void> atRisk = kept.atRisk();
      Hold released = hold(client, "released");
      Hold closedEarly = hold(client, "closed-early");

      Partitions partitions =
          client.partitions(
              "parts",
              1,
              TTL,
              "one",
              Duration.ofHours(1),
              (number, hold) -> new CountDownLatch(1).await());
      Conditions.await("the partition is owned", PATIENCE, () -> !partitions.owned().isEmpty());
      AcquireRequest.Builder onSession =
          AcquireRequest.newBuilder()
              .setName(copyFromUtf8("on-session"))
              .setLease(LoopbackCluster.grant(member, 3600))
              .setWaitMillis(-1);
      long token = locksOf(member).acquire(onSession.setAttempt(1).build()).getToken();

      assertWatchersResumeDespiteALeak(member);
      leakAndFree(member, "watchers", leaking -> leaking.watchersOfOneStream(1), WATCHERS);
      assertThat(watchers.watchersWithAStreamEach(1)).contains(WATCHERS);
      leakAndFree(member, "locks", leaking -> leaking.waiters("kept"), LOCKS);
      leakAndFree(member, "leases", LeakingClient::leasesWithLabels, LEASES);
      leakAndFree(member, "locks", leaking -> leaking.waitingCalls("kept"), LOCKS);
      assertThat(locks.heldLocks()).contains(LOCKS);
      assertRefused(client, LOCKS);
      assertThat(locksOf(member).acquire(onSession.setAttempt(2).build()).getToken())
          .as("an acquire whose first answer was lost")
          .isEqualTo(token);
      assertThat(leases.leases()).contains(LEASES);

      assertHolderReconnects(member, "kept", kept);
      closedEarly.closeNotBefore(Duration.ofHours(1)).close();
      long moved = Keys.get(member, closedEarly.key().text()).getLease();
      assertThat(member.timeToLive(moved, false).getGrantedTTL()).isGreaterThan(3000);
      assertThat(kept.once("run", Duration.ofHours(1), same -> {})).isEmpty();
      assertThat(kept.once("run", Duration.ofHours(1), same -> {})).isPresent();
      partitions.close();
      assertThat(client.keys().read(Read.of(KeyRange.prefix("parts/"))).entries())
          .anyMatch(entry -> entry.value().text().contains("away reserved=0"));
      assertThat(released.release()).isTrue();
      assertThat(kept.confirmHeld()).isTrue();
      assertThat(atRisk).isNotDone();
      cluster.assertAllRun();
    }
  }

  /** The refused streams would fill the reserve if they stayed open. */
  private static void assertWatchersResumeDespiteALeak(MemberProcess member) throws Exception {
    try (LeakingClient leaking = new LeakingClient(member);
        LeakingClient resuming = new LeakingClient(member)) {
      assertThat(leaking.watchersOfOneStream(0)).contains(WATCHERS);
      assertThat(leaking.watchStreams(500, 0)).contains(WATCHERS);
      Conditions.await("the refused streams end", PATIENCE, () -> fill(member, "watchers") <= 1);
      assertThat(resuming.watchStreams(100, 1)).isEmpty();
      assertThat(fill(member, "watchers")).isGreaterThan(1);
    }
    awaitFree(member, "watchers");
  }

  private interface Leak {
    String untilRefused(LeakingClient client) throws Exception;
  }

  private static void leakAndFree(MemberProcess member, String kind, Leak leak, String refusal)
      throws Exception {
    try (LeakingClient client = new LeakingClient(member)) {
      assertThat(leak.untilRefused(client)).contains(refusal);
      assertThat(fill(member, kind)).as("the alert's measure").isBetween(0.9, 1.5);
      client.revokeLeases();
    }
    awaitFree(member, kind);
  }

  private static void awaitFree(MemberProcess member, String kind) throws IOException {
    Conditions.await(
        "the memory of " + kind + " is free", PATIENCE, () -> fill(member, kind) < 0.01);
  }

  private static double fill(MemberProcess member, String kind) throws IOException {
    String page = MetricsPage.text(member);
    String label = "{kind=\"" + kind + "\"}";
    return MetricsPage.value(page, "leasehold_memory_used_bytes" + label)
        / MetricsPage.value(page, "leasehold_memory_limit_bytes" + label);
  }

  private static Hold hold(LeaseClient client, String lock) throws InterruptedException {
    return client.tryHold(lock, PATIENCE, TTL).orElseThrow();
  }

  /** The refusal ends the wait, so the client does not ask again and again. */
  private static void assertRefused(LeaseClient client, String refusal) {
    assertThatThrownBy(() -> hold(client, "new"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(refusal);
  }

  private static LocksGrpc.LocksBlockingStub locksOf(MemberProcess member) {
    return LocksGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** The Java client follows its key on a new stream. Python and Node repeat the acquire there. */
  private static void assertHolderReconnects(MemberProcess member, String lock, Hold hold) {
    var locks = locksOf(member);
    FollowedLock.Builder key =
        FollowedLock.newBuilder()
            .setKey(copyFromUtf8(hold.key().text()))
            .setToken(hold.fencingToken());
    var stream = locks.follow(FollowRequest.newBuilder().setStream(7).addLocks(key).build());
    assertThat(stream.next().getResponses(0).getStatus().getState())
        .isEqualTo(LockStatus.State.FOLLOWED);
    AcquireRequest again =
        AcquireRequest.newBuilder()
            .setName(copyFromUtf8(lock))
            .setLease(Keys.get(member, hold.key().text()).getLease())
            .setTtl(TTL.toSeconds())
            .setToken(hold.fencingToken())
            .setAttempt(1)
            .setStream(7)
            .setWaitMillis(-1)
            .build();
    assertThat(locks.acquire(again).getState()).isEqualTo(LockStatus.State.HELD);
  }
}
