package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Background;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.RunClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members with default settings whose disks are slow or pause together. */
@Timeout(240)
@Tag("tools")
final class SlowDisksIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path home;

  @AutoClose private FaultCluster cluster;
  private final List<LeaseClient> clients = new ArrayList<>();
  private MemberProcess leader;
  private List<MemberProcess> followers;

  @BeforeEach
  void start() {
    ClusterPlan plan =
        ClusterPlan.of(home, ServerProgram.LEASEHOLD)
            .withHooks(new FaultHooks(true, false, false, List.of()));
    Skips.unless(FaultBackend.PROCESS, plan);
    cluster = FaultBackend.PROCESS.open(plan);
    cluster.start();
    leader = cluster.leader();
    followers = cluster.othersThan(leader);
  }

  @AfterEach
  void closeClients() {
    clients.forEach(LeaseClient::close);
  }

  @Test
  void locksOutlastAPauseOfAllDisks() {
    assertPauseKeepsLocks(cluster.members());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void locksOutlastAPauseOfOneDiskWhileAMemberIsDown(boolean isOfLeader) {
    followers.get(0).kill();
    assertPauseKeepsLocks(List.of(isOfLeader ? leader : followers.get(1)));
  }

  private void assertPauseKeepsLocks(List<MemberProcess> paused) {
    List<Hold> holds = new ArrayList<>();
    for (MemberProcess member : cluster.members()) {
      if (member.isRunning()) {
        holds.add(
            Background.call(() -> client(member).tryHold(member.name(), SOON, TTL))
                .join()
                .orElseThrow());
      }
    }
    LeaseClient writer = client(leader);
    long term = leader.status().getRaftTerm();
    if (paused.containsAll(followers)) {
      // Disks never stop at the same entry: the followers sync one that the leader does not.
      Syncs.of(leader).delay(SOON);
      writer.keys().put(Bytes.of("last"), Bytes.empty());
    }
    paused.forEach(member -> Syncs.of(member).delay(SOON));
    var pending = Background.call(() -> writer.tryHold("pending", SOON, SOON));

    await("all locks stay held")
        .during(Duration.ofSeconds(30))
        .atMost(SOON)
        .failFast(() -> assertThat(holds).allMatch(Hold::isHeld))
        .until(() -> !pending.isDone() || pending.isCompletedExceptionally());

    paused.forEach(member -> Syncs.of(member).heal());
    await("writes resume")
        .atMost(SOON)
        .ignoreExceptions()
        .until(() -> writer.keys().put(Bytes.of("after"), Bytes.empty()) > 0);
    assertThat(holds).allMatch(Hold::isHeld);
    assertThat(leader.status().getRaftTerm()).isEqualTo(term);
  }

  @ParameterizedTest
  @CsvSource({"300, 2, 10", "1000, 2, 30", "1000, 1, 30"})
  void leaderIsElectedOnSlowDisks(int syncMillis, int slowDisks, int seconds) {
    followers
        .subList(2 - slowDisks, 2)
        .forEach(member -> Syncs.of(member).delay(Duration.ofMillis(syncMillis)));
    long term = leader.status().getRaftTerm();
    RunClock clock = new RunClock();

    leader.kill();

    cluster.awaitReady(Duration.ofSeconds(seconds));
    System.out.printf(
        "%d disks with syncs of %d ms: a leader after %d ms and %d terms%n",
        slowDisks,
        syncMillis,
        clock.nowNanos() / 1_000_000,
        followers.get(0).status().getRaftTerm() - term);
    assertThat(client(followers.get(0)).keys().put(Bytes.of("key"), Bytes.empty())).isPositive();
  }

  /** Both followers campaign as soon as their disks work, and one of them must yield. */
  @Test
  void leaderIsElectedSoonAfterAPauseOfTheDisks() {
    long failedElections = 0;
    for (int trial = 0; trial < 5; trial++) {
      MemberProcess dying = cluster.leader();
      List<MemberProcess> others = cluster.othersThan(dying);
      LeaseClient writer = client(dying);
      writer.keys().put(Bytes.of("before"), Bytes.empty());
      long term = dying.status().getRaftTerm();
      others.forEach(member -> Syncs.of(member).hang());
      String pending = "pending" + trial;
      var unused = Background.call(() -> writer.tryHold(pending, SOON, SOON));
      Conditions.letPass(Duration.ofMillis(300));
      dying.kill();
      Conditions.letPass(Duration.ofMillis(2700));

      others.forEach(member -> Syncs.of(member).heal());

      RunClock clock = new RunClock();
      cluster.awaitReady(TTL.dividedBy(2));
      System.out.printf("A leader %d ms after the pause%n", clock.nowNanos() / 1_000_000);
      failedElections += cluster.leader().status().getRaftTerm() - term - 1;
      dying.start();
      cluster.awaitReady(SOON);
    }
    // An election also fails if the whole machine pauses during it.
    assertThat(failedElections).isLessThanOrEqualTo(1);
  }

  @Test
  void busyLeaderWhoseDiskHangsGivesWayToSlowFollowers() {
    LeaseClient writer = client(leader);
    followers.forEach(member -> Syncs.of(member).delay(Duration.ofMillis(800)));
    Syncs.of(leader).delay(SOON.multipliedBy(3));
    AtomicInteger writes = new AtomicInteger();

    await("a follower leads")
        .atMost(SOON)
        .until(
            () -> {
              var unused =
                  Background.call(
                      () -> writer.tryHold("load" + writes.incrementAndGet(), SOON, SOON));
              return followers.stream()
                  .map(MemberProcess::status)
                  .anyMatch(status -> status.getLeader() == status.getHeader().getMemberId());
            });
  }

  @Test
  void leadershipIsNotMovedToAnIdleMemberWhoseDiskHangs() {
    long term = leader.status().getRaftTerm();
    Syncs.of(followers.get(0)).delay(SOON);

    assertThatThrownBy(() -> leader.moveLeaderTo(followers.get(0)))
        .isInstanceOf(StatusRuntimeException.class);

    assertThat(leader.status().getRaftTerm()).isEqualTo(term);
    leader.moveLeaderTo(followers.get(1));
  }

  /** Returns a client that uses no other member. */
  private LeaseClient client(MemberProcess member) {
    LeaseClient client = LeaseClient.builder(member.endpoint()).discoverMembers(false).build();
    clients.add(client);
    return client;
  }
}
