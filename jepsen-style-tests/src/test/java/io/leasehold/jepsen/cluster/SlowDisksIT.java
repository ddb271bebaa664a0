package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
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
  private String leader;
  private List<String> followers;

  @BeforeEach
  void start() {
    ClusterPlan plan =
        ClusterPlan.of(home, ServerProgram.LEASEHOLD)
            .withHooks(new FaultHooks(true, false, false, List.of()));
    Skips.unless(FaultBackend.PROCESS, plan);
    cluster = FaultBackend.PROCESS.open(plan);
    cluster.start();
    leader = cluster.leader().orElseThrow();
    followers = cluster.members().stream().filter(name -> !name.equals(leader)).toList();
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
    cluster.kill(followers.get(0));
    assertPauseKeepsLocks(List.of(isOfLeader ? leader : followers.get(1)));
  }

  private void assertPauseKeepsLocks(List<String> paused) {
    List<Hold> holds = new ArrayList<>();
    for (String member : cluster.members()) {
      if (cluster.isRunning(member)) {
        holds.add(client(member).tryHoldAsync(member, SOON, TTL).join().orElseThrow());
      }
    }
    LeaseClient writer = client(leader);
    long term = cluster.status(leader).getRaftTerm();
    if (paused.containsAll(followers)) {
      // Disks never stop at the same entry: the followers sync one that the leader does not.
      cluster.syncs(leader).delay(SOON);
      writer.keys().put(Bytes.of("last"), Bytes.empty());
    }
    paused.forEach(member -> cluster.syncs(member).delay(SOON));
    var pending = writer.tryHoldAsync("pending", SOON, SOON);

    await("all locks stay held")
        .during(Duration.ofSeconds(30))
        .atMost(SOON)
        .failFast(() -> assertThat(holds).allMatch(Hold::isHeld))
        .until(() -> !pending.isDone() || pending.isCompletedExceptionally());

    paused.forEach(member -> cluster.syncs(member).heal());
    await("writes resume")
        .atMost(SOON)
        .ignoreExceptions()
        .until(() -> writer.keys().put(Bytes.of("after"), Bytes.empty()) > 0);
    assertThat(holds).allMatch(Hold::isHeld);
    assertThat(cluster.status(leader).getRaftTerm()).isEqualTo(term);
  }

  @ParameterizedTest
  @CsvSource({"300, 2, 10", "1000, 2, 30", "1000, 1, 30"})
  void leaderIsElectedOnSlowDisks(int syncMillis, int slowDisks, int seconds) {
    followers
        .subList(2 - slowDisks, 2)
        .forEach(member -> cluster.syncs(member).delay(Duration.ofMillis(syncMillis)));
    long term = cluster.status(leader).getRaftTerm();
    RunClock clock = new RunClock();

    cluster.kill(leader);

    cluster.awaitReady(Duration.ofSeconds(seconds));
    System.out.printf(
        "%d disks with syncs of %d ms: a leader after %d ms and %d terms%n",
        slowDisks,
        syncMillis,
        clock.nowNanos() / 1_000_000,
        cluster.status(followers.get(0)).getRaftTerm() - term);
    assertThat(client(followers.get(0)).keys().put(Bytes.of("key"), Bytes.empty())).isPositive();
  }

  @Test
  void busyLeaderWhoseDiskHangsGivesWayToSlowFollowers() {
    LeaseClient writer = client(leader);
    followers.forEach(member -> cluster.syncs(member).delay(Duration.ofMillis(800)));
    cluster.syncs(leader).delay(SOON.multipliedBy(3));
    AtomicInteger writes = new AtomicInteger();

    await("a follower leads")
        .atMost(SOON)
        .until(
            () -> {
              var unused = writer.tryHoldAsync("load" + writes.incrementAndGet(), SOON, SOON);
              return followers.stream()
                  .map(cluster::status)
                  .anyMatch(status -> status.getLeader() == status.getHeader().getMemberId());
            });
  }

  @Test
  void leadershipIsNotMovedToAnIdleMemberWhoseDiskHangs() {
    long term = cluster.status(leader).getRaftTerm();
    cluster.syncs(followers.get(0)).delay(SOON);

    assertThat(cluster.moveLeader(leader, followers.get(0))).isFalse();

    assertThat(cluster.status(leader).getRaftTerm()).isEqualTo(term);
    assertThat(cluster.moveLeader(leader, followers.get(1))).isTrue();
  }

  /** Returns a client that uses no other member. */
  private LeaseClient client(String member) {
    LeaseClient client =
        LeaseClient.builder(cluster.clientEndpoint(member).toString())
            .discoverMembers(false)
            .build();
    clients.add(client);
    return client;
  }
}
