package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Session;
import io.leasehold.harness.Background;
import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.RenewalLoad;
import io.leasehold.harness.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rolling upgrade from the last release, and a rollback, under load. */
@Tag("tools")
@Timeout(600)
final class UpgradeIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final List<String> RESTORE_FLAGS =
      List.of(
          "--name",
          "--data-dir",
          "--initial-cluster",
          "--initial-cluster-token",
          "--initial-advertise-peer-urls");
  private static final int FORMER_VERSION = 5;
  private static final int NEWEST_VERSION = 6;
  private static final int LEASES = 1000;
  private static final String CLUSTER_VERSION = "leasehold_cluster_version";

  @TempDir Path home;

  /** Fails if a newer RocksDB writes files that the RocksDB of the last release cannot read. */
  @Test
  void lastReleaseReopensOurDataAndLoadsOurSnapshot() throws Exception {
    Server.FORMER.assumeBuilt();
    try (LoopbackCluster cluster =
        LoopbackCluster.start(Server.FORMER, home, "--snapshot-count=100")) {
      // While this member is not upgraded, the cluster's version stays.
      MemberProcess lags = cluster.follower();
      cluster.othersThan(lags).forEach(member -> restart(cluster, member, Server.LEASEHOLD));
      assertThat(lags.stop()).isZero();
      MemberProcess leader = cluster.leader();
      MemberProcess reopens = cluster.follower();
      List<Long> leases = new ArrayList<>();
      // A snapshot cuts the log up to the snapshot before it.
      while (MetricsPage.value(leader, "leasehold_engine_snapshots_saved") < 3) {
        for (int i = 0; i < 50; i++) {
          leases.add(LoopbackCluster.grant(leader, 3600));
        }
      }

      cluster.startAgain(lags);
      assertThat(MetricsPage.value(lags, "leasehold_engine_snapshots_loaded")).isPositive();
      restart(cluster, reopens, Server.FORMER);

      cluster.awaitEqualStates(SOON);
      leader.kill();
      assertThat(LoopbackCluster.leaseIds(cluster.leader())).hasSameElementsAs(leases);
    }
  }

  @Test
  void lastReleaseIsUpgradedWhileMembersAreBeingReplaced() throws Exception {
    Server.FORMER.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.FORMER, home);
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2));
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), LEASES, TTL.toSeconds(), 64, load::add);
      MemberProcess last = cluster.member(2);
      for (MemberProcess member : cluster.members()) {
        awaitVersion(member, FORMER_VERSION);
      }

      replace(cluster, cluster.member(0), Server.LEASEHOLD, Server.LEASEHOLD);
      replace(cluster, cluster.member(1), Server.LEASEHOLD, Server.FORMER);
      replace(cluster, last, Server.FORMER, Server.LEASEHOLD);
      move(cluster, load, Server.FORMER, last);
      move(cluster, load, Server.LEASEHOLD, last, cluster.member(1));
      awaitVersion(last, NEWEST_VERSION);

      assertThat(writer.stop()).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
        writer.assertAllAreIn(member);
        assertThat(member.logText()).doesNotContain(StateHashesIT.DIFFERS);
      }
    }
  }

  @Test
  void noHolderLosesItsLockWhenTheKindsOfLockBeginToShareAQueue() throws Exception {
    Server.FORMER.assumeBuilt();
    Duration ttl = Duration.ofMinutes(10);
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.FORMER, home);
        LeaseClient client = LeaseClient.connect(cluster.endpoints());
        Session session = client.openSession(ttl)) {
      MemberProcess last = cluster.follower();
      cluster.othersThan(last).forEach(member -> restart(cluster, member, Server.LEASEHOLD));
      Hold reader = session.readWriteLock("job").read();
      var writer = Background.call(() -> session.readWriteLock("job").write());
      awaitQueue(client, 2);
      AcquireRequest.Builder plain =
          AcquireRequest.newBuilder()
              .setName(ByteString.copyFromUtf8("job"))
              .setLease(7)
              .setTtl(600);
      assertThat(last.ask(LocksGrpc.getAcquireMethod(), plain.setAttempt(1).build()).getState())
          .isEqualTo(State.HELD);
      client.keys().put("sync/status", "done");
      var blocked = Background.call(() -> client.tryHold("sync", ttl, ttl));
      Conditions.await("a waiter", SOON, () -> client.keys().getPrefix("sync/").size() == 2);
      cluster.awaitEqualStates(SOON);
      assertThat(blocked).isNotDone();

      restart(cluster, last, Server.LEASEHOLD);

      assertThat(blocked.get()).isPresent();
      awaitVersion(last, NEWEST_VERSION);
      assertThat(reader.confirmHeld()).isTrue();
      assertThat(reader.release()).isTrue();
      LockStatus again = last.ask(LocksGrpc.getAcquireMethod(), plain.setAttempt(2).build());
      assertThat(again.getState()).isEqualTo(State.HELD);
      cluster.awaitEqualStates(SOON);
      assertThat(writer).isNotDone();
      client.leases().revoke(again.getLease());
      assertThat(writer.get().confirmHeld()).isTrue();
    }
  }

  /** Replaces a member after the loss of its disk, and restarts it in the middle of that. */
  private static void replace(
      LoopbackCluster cluster, MemberProcess member, Server begins, Server ends) {
    Path data = member.dataDirectory();
    member.kill();
    member.wipe();
    member.runBy(begins);
    member.start("--replace-member=true");
    Conditions.await("it is on record", SOON, () -> Files.exists(data.resolve("recorded")));
    member.kill();
    member.runBy(ends);
    cluster.startAgain(member);
    Conditions.await("it votes", SOON, () -> !Files.exists(data.resolve("joining")));
  }

  @Test
  void twoOfThreeMembersThatWereRestoredFromEtcdTakeLocksAndReplaceTheThird() {
    assumeEtcd();
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      MemberProcess absent = restoreFromEtcd(cluster, Distribution.ROOT, "--lock-delay=0s");
      for (MemberProcess member : cluster.running()) {
        assertThat(acquire(member, member.name()).getState()).isEqualTo(State.HELD);
      }

      MemberRequests requests = new MemberRequests(cluster);
      MemberProcess joiner = cluster.prepare("n4");
      ReplaceRequest request = requests.beginToReplace(absent, joiner);
      joiner.start();
      requests.awaitReplaced(absent, request);
      cluster.awaitEqualStates(SOON);
    }
  }

  /** The last release keeps such a cluster at version 1 while a member is absent. */
  @Test
  void clusterThatTheLastReleaseHasRestoredFromEtcdIsUpgradedUnderLoad() throws Exception {
    assumeEtcd();
    Server.FORMER.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.FORMER, home, "256m", 5)) {
      MemberProcess absent = restoreFromEtcd(cluster, Distribution.FORMER);
      List<MemberProcess> present = cluster.running();
      try (RenewalLoad load = new RenewalLoad(present, TTL, Duration.ofSeconds(2));
          KeyWriter writer = new KeyWriter(present)) {
        List<Long> leases = BulkGrants.many(present, LEASES, TTL.toSeconds(), 64, load::add);
        MemberProcess first = cluster.follower();
        move(cluster, load, Server.LEASEHOLD, first);
        LockStatus held = acquire(first, "job");
        assertThat(held.getState()).isEqualTo(State.HELD);
        assertThat(MetricsPage.value(first, CLUSTER_VERSION)).isEqualTo(1);

        // The first member reads the lock's rows from its disk, while the others have them cached.
        move(cluster, load, Server.LEASEHOLD, present.toArray(MemberProcess[]::new));
        awaitVersion(first, FORMER_VERSION);
        absent.runBy(Server.LEASEHOLD);
        cluster.startAgain(absent);
        awaitVersion(first, NEWEST_VERSION);

        assertThat(writer.stop()).isGreaterThan(100);
        cluster.awaitEqualStates(SOON);
        for (MemberProcess member : cluster.members()) {
          assertThat(LoopbackCluster.leaseIds(member))
              .containsAll(leases)
              .contains(held.getLease());
          writer.assertAllAreIn(member);
          assertThat(member.logText()).doesNotContain(StateHashesIT.DIFFERS);
        }
      }
    }
  }

  private static void assumeEtcd() {
    assumeTrue(Server.present().contains(Server.ETCD), "etcd is not installed");
  }

  /** Restores all members with a build's leasectl, and returns the one that it does not start. */
  private MemberProcess restoreFromEtcd(LoopbackCluster cluster, Path build, String... flags) {
    cluster.members().forEach(MemberProcess::kill);
    String file = home.resolve("etcd.db").toString();
    try (LoopbackCluster etcd =
        LoopbackCluster.start(Server.ETCD, home.resolve("etcd"), "256m", 1)) {
      LoopbackCluster.grant(etcd.member(0), 3600);
      runLeasectl(build, List.of("--endpoints=" + etcd.endpoints(), "snapshot", "save", file));
    }
    for (MemberProcess member : cluster.members()) {
      member.wipe();
      List<String> words = new ArrayList<>(List.of("snapshot", "restore", file));
      words.addAll(List.of(flags));
      for (String flag : RESTORE_FLAGS) {
        words.add(flag + "=" + member.setting(flag));
      }
      runLeasectl(build, words);
    }
    MemberProcess absent = cluster.member(0);
    cluster.members().stream().skip(1).forEach(MemberProcess::start);
    cluster.awaitReady();
    return absent;
  }

  private static void runLeasectl(Path build, List<String> words) {
    try (ChildProcess process = leasectl(build, words.toArray(String[]::new))) {
      assertThat(process.awaitExit(SOON)).as(process::output).isZero();
    }
  }

  private static LockStatus acquire(MemberProcess member, String name) {
    AcquireRequest request =
        AcquireRequest.newBuilder().setName(ByteString.copyFromUtf8(name)).setTtl(600).build();
    return member.ask(LocksGrpc.getAcquireMethod(), request);
  }

  @Test
  @Tag("long")
  void holdersAndWaitersOfBothReleasesKeepTheirPositionsThroughAnUpgrade() throws Exception {
    Server.FORMER.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.FORMER, home);
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      Hold holder = client.tryHold("job", Duration.ZERO, SOON).orElseThrow();
      List<CompletableFuture<Optional<Hold>>> waiters = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        waiters.add(Background.call(() -> client.tryHold("job", Duration.ofMinutes(10), SOON)));
        awaitQueue(client, i + 2);
      }
      long lastToken = client.keys().put(Bytes.of("later"), Bytes.of(""));

      for (MemberProcess member : cluster.members()) {
        restart(cluster, member, Server.LEASEHOLD);
        assertThat(waiters).noneMatch(CompletableFuture::isDone);
        assertThat(holder.release()).isTrue();
        holder = waiters.remove(0).get().orElseThrow();
        assertThat(holder.fencingToken()).isLessThan(lastToken);
      }

      // The queue: three of this client, the released leasectl, and this client again.
      waiters.add(Background.call(() -> client.tryHold("job", Duration.ofMinutes(10), SOON)));
      awaitQueue(client, 3);
      String endpoints = "--endpoints=" + cluster.endpoints();
      try (ChildProcess released =
          leasectl(Distribution.FORMER, endpoints, "lock", "--ttl=60", "job")) {
        Conditions.await("4 keys", SOON, () -> queued(client) == 4 || !released.isRunning());
        assertThat(released.isRunning()).as(released::output).isTrue();
        var last = Background.call(() -> client.tryHold("job", Duration.ofMinutes(10), SOON));
        awaitQueue(client, 5);
        for (var next : waiters) {
          assertThat(next).isNotDone();
          assertThat(holder.release()).isTrue();
          holder = next.get().orElseThrow();
        }
        assertThat(released.output()).doesNotContain("job/");
        assertThat(holder.release()).isTrue();
        released.awaitOutput("job/");
        assertThat(last).isNotDone();
        released.signal("TERM");
        assertThat(last.get()).isPresent();
      }
    }
  }

  private static void awaitQueue(LeaseClient client, int size) {
    Conditions.await(size + " keys", SOON, () -> queued(client) == size);
  }

  private static int queued(LeaseClient client) {
    return client.keys().read(Read.of(KeyRange.prefix(Bytes.of("job/")))).entries().size();
  }

  /** Its default timeouts are too short for a JVM that starts on a busy machine. */
  private static ChildProcess leasectl(Path build, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jars = build + "/clients/leasectl/target/dist/lib/*";
    return ChildProcess.start(
        Map.of(),
        List.of(
            java,
            "-cp",
            jars,
            "io.leasehold.cli.Main",
            "--dial-timeout=30s",
            "--command-timeout=30s"),
        arguments);
  }

  /** Has members run another release, one after the other. */
  private static void move(
      LoopbackCluster cluster, RenewalLoad load, Server release, MemberProcess... members) {
    for (MemberProcess member : members) {
      restart(cluster, member, release);
      assertThat(load.ended()).as("leases lost with %s on %s", member.name(), release).isEmpty();
    }
  }

  private static void restart(LoopbackCluster cluster, MemberProcess member, Server release) {
    assertThat(member.stop()).as(member.lastLines()).isZero();
    member.runBy(release);
    cluster.startAgain(member);
  }

  private static void awaitVersion(MemberProcess member, int version) {
    Conditions.await(
        member.name() + " has cluster version " + version,
        SOON,
        () -> MetricsPage.value(member, CLUSTER_VERSION) == version);
  }
}
