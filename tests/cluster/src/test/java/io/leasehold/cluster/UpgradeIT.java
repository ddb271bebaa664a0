package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.incarnation.ClusterIncarnation;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.api.incarnation.IncarnationReport;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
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
import io.leasehold.sockets.FreePorts;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a rolling upgrade from each earlier release, and a rollback, under load. */
@Tag("tools")
@Timeout(600)
final class UpgradeIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int VERSION_OF_0_2 = 3;
  private static final int NEWEST_VERSION = 5;
  private static final int LEASES = 1000;
  private static final String CLUSTER_VERSION = "leasehold_cluster_version";

  @TempDir Path home;

  @Test
  @Tag("long")
  void aMemberOfRelease02GoesOnWithoutEtcdsVariables() {
    Server.RELEASE_0_2.assumeBuilt();
    int port = FreePorts.run(2);
    Path data = home.resolve("data");
    List<String> flags =
        List.of(
            "--data-dir=" + data,
            "--listen-client-urls=http://127.0.0.1:" + port,
            "--listen-peer-urls=http://127.0.0.1:" + (port + 1),
            "--listen-metrics-urls=");
    Map<String, String> variables = Map.of("ETCD_NAME", "other", "ETCD_CLIENT_CERT_AUTH", "true");
    assertThat(
            logUntilReady(variables, Distribution.command(Distribution.RELEASE_0_2, "256m", flags)))
        .contains("name=default");
    for (int start = 0; start < 2; start++) {
      assertThat(logUntilReady(variables, Distribution.command("256m", flags)))
          .contains("ignoring ETCD_CLIENT_CERT_AUTH, ETCD_NAME", "name=default");
    }
    assertThat(logUntilReady(Map.of(), Distribution.command("256m", flags)))
        .doesNotContain("ETCD_");
    assertThat(
            logUntilReady(
                Map.of("ETCD_SNAPSHOT_COUNT", "500"), Distribution.command("256m", flags)))
        .contains("using ETCD_SNAPSHOT_COUNT");
  }

  private static String logUntilReady(Map<String, String> variables, List<String> command) {
    try (ChildProcess member = ChildProcess.start(variables, command)) {
      Conditions.await(
          "it is ready", SOON, () -> !member.isRunning() || member.output().contains(" ready "));
      member.kill();
      assertThat(member.output()).contains(" ready ");
      return member.output();
    }
  }

  /** Fails if a newer RocksDB writes files that the RocksDB of an earlier release cannot read. */
  @ParameterizedTest
  @EnumSource(names = {"FORMER", "RELEASE_0_3"})
  void earlierReleaseReopensOurDataAndLoadsOurSnapshot(Server release) throws Exception {
    release.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "--snapshot-count=100")) {
      MemberProcess leader = cluster.leader();
      MemberProcess reopens = cluster.othersThan(leader).get(0);
      MemberProcess lags = cluster.othersThan(leader).get(1);
      assertThat(lags.stop()).isZero();
      List<Long> leases = new ArrayList<>();
      // A snapshot cuts the log up to the snapshot before it.
      while (MetricsPage.value(leader, "leasehold_engine_snapshots_saved") < 3) {
        for (int i = 0; i < 50; i++) {
          leases.add(LoopbackCluster.grant(leader, 3600));
        }
      }

      lags.runBy(release);
      cluster.startAgain(lags);
      assertThat(MetricsPage.value(lags, "leasehold_engine_snapshots_loaded")).isPositive();
      assertThat(reopens.stop()).isZero();
      reopens.runBy(release);
      cluster.startAgain(reopens);

      cluster.awaitEqualStates(SOON);
      leader.kill();
      assertThat(LoopbackCluster.leaseIds(cluster.leader())).hasSameElementsAs(leases);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FORMER", "RELEASE_0_3"})
  void earlierReleaseIsUpgradedWhileMembersAreBeingReplaced(Server release) throws Exception {
    release.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(release, home);
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2));
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), LEASES, TTL.toSeconds(), 64, load::add);
      MemberProcess last = cluster.member(2);
      for (MemberProcess member : cluster.members()) {
        awaitVersion(member, NEWEST_VERSION);
      }

      replace(cluster, cluster.member(0), Server.LEASEHOLD, Server.LEASEHOLD);
      replace(cluster, cluster.member(1), release, Server.LEASEHOLD);
      replace(cluster, last, Server.LEASEHOLD, release);
      move(cluster, load, Server.LEASEHOLD, last);
      move(cluster, load, release, cluster.leader());

      assertThat(writer.stop()).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
        writer.assertAllAreIn(member);
        assertThat(member.logText()).doesNotContain(StateHashesIT.DIFFERS);
      }
    }
  }

  @Test
  @Tag("long")
  void release04ReopensOurDataAndLoadsOurSnapshot() throws Exception {
    earlierReleaseReopensOurDataAndLoadsOurSnapshot(Server.RELEASE_0_4);
  }

  @Test
  @Tag("long")
  void release04IsUpgradedWhileMembersAreBeingReplaced() throws Exception {
    earlierReleaseIsUpgradedWhileMembersAreBeingReplaced(Server.RELEASE_0_4);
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
  @Tag("long")
  void upgradeCanBeRolledBackUntilAllMembersAreUpgraded() throws Exception {
    Server.RELEASE_0_2.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.RELEASE_0_2, home);
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2));
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), LEASES, TTL.toSeconds(), 64, load::add);
      MemberProcess first = cluster.member(0);
      MemberProcess second = cluster.member(1);
      for (MemberProcess member : cluster.members()) {
        awaitVersion(member, VERSION_OF_0_2);
      }

      move(cluster, load, Server.LEASEHOLD, first, second);
      assertThat(MetricsPage.value(first, CLUSTER_VERSION)).isEqualTo(VERSION_OF_0_2);
      assertThat(incarnation(first).id())
          .as("an incarnation ID while a member may go back")
          .isZero();

      move(cluster, load, Server.RELEASE_0_2, second, first);
      move(cluster, load, Server.LEASEHOLD, first, second, cluster.member(2));

      for (MemberProcess member : cluster.members()) {
        awaitVersion(member, NEWEST_VERSION);
        Conditions.await(
            member.name() + " has the incarnation ID",
            SOON,
            () -> incarnation(member).id() != 0 && incarnation(member).equals(incarnation(first)));
      }
      MemberRequests requests = new MemberRequests(cluster);
      MemberProcess joiner = cluster.prepare("n4");
      joiner.runBy(Server.LEASEHOLD);
      requests.add(joiner);
      joiner.start();
      requests.awaitVote(joiner);

      assertThat(first.stop()).isZero();
      first.runBy(Server.RELEASE_0_2);
      first.start();
      assertThat(first.awaitExit()).as("exit code where it is too late to go back").isNotZero();
      first.runBy(Server.LEASEHOLD);
      cluster.startAgain(first);

      assertThat(load.ended()).isEmpty();
      assertThat(writer.stop()).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
        writer.assertAllAreIn(member);
        assertThat(member.logText()).doesNotContain(StateHashesIT.DIFFERS);
      }
    }
  }

  @Test
  @Tag("long")
  void holdersAndWaitersOfBothReleasesKeepTheirPositionsThroughAnUpgrade() throws Exception {
    Server.RELEASE_0_2.assumeBuilt();
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.RELEASE_0_2, home);
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      Hold holder = client.tryHold("job", Duration.ZERO, SOON).orElseThrow();
      List<CompletableFuture<Optional<Hold>>> waiters = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        waiters.add(Background.call(() -> client.tryHold("job", Duration.ofMinutes(10), SOON)));
        awaitQueue(client, i + 2);
      }
      long lastToken = client.keys().put(Bytes.of("later"), Bytes.of(""));
      assertThat(entriesOfALock(cluster, client)).isGreaterThanOrEqualTo(4);

      for (MemberProcess member : cluster.members()) {
        assertThat(member.stop()).isZero();
        member.runBy(Server.LEASEHOLD);
        cluster.startAgain(member);
        assertThat(waiters).noneMatch(CompletableFuture::isDone);
        assertThat(holder.release()).isTrue();
        holder = waiters.remove(0).get().orElseThrow();
        assertThat(holder.fencingToken()).isLessThan(lastToken);
      }
      Conditions.await("the client uses Locks", SOON, () -> entriesOfALock(cluster, client) == 2);

      // The queue: two of the recipe, one of the service, the released client, the service again.
      waiters.add(Background.call(() -> client.tryHold("job", Duration.ofMinutes(10), SOON)));
      awaitQueue(client, 3);
      try (ChildProcess released = formerLeasectl(cluster, "lock", "--ttl=60", "job")) {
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

  /** Takes and releases a lock with its own lease, and counts the log entries. */
  private static long entriesOfALock(LoopbackCluster cluster, LeaseClient client) throws Exception {
    long before = cluster.awaitEqualStates(SOON).appliedIndex();
    client.tryHold("counted", Duration.ZERO, SOON).orElseThrow().close();
    // The recipe revokes its lease in the background.
    Conditions.await("the lease ends", SOON, () -> client.leases().list().size() == queued(client));
    return cluster.awaitEqualStates(SOON).appliedIndex() - before;
  }

  /** Its default timeouts are too short for a JVM that starts on a busy machine. */
  private static ChildProcess formerLeasectl(LoopbackCluster cluster, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jars = Distribution.RELEASE_0_2 + "/lease-cli/target/dist/lib/*";
    return ChildProcess.start(
        Map.of(),
        List.of(
            java,
            "-cp",
            jars,
            "io.leasehold.cli.Main",
            "--endpoints=" + cluster.endpoints(),
            "--dial-timeout=30s",
            "--command-timeout=30s"),
        arguments);
  }

  /** Has members run another release, one after the other. */
  private static void move(
      LoopbackCluster cluster, RenewalLoad load, Server release, MemberProcess... members) {
    for (MemberProcess member : members) {
      assertThat(member.stop()).as(member.lastLines()).isZero();
      member.runBy(release);
      cluster.startAgain(member);
      assertThat(load.ended()).as("leases lost with %s on %s", member.name(), release).isEmpty();
    }
  }

  private static void awaitVersion(MemberProcess member, int version) {
    Conditions.await(
        member.name() + " has cluster version " + version,
        SOON,
        () -> MetricsPage.value(member, CLUSTER_VERSION) == version);
  }

  private static ClusterIncarnation incarnation(MemberProcess member) {
    StatusRuntimeException refusal =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                MaintenanceGrpc.newBlockingStub(member.channel())
                    .withInterceptors(
                        MetadataUtils.newAttachHeadersInterceptor(
                            IncarnationHeaders.expecting(IncarnationHeaders.NONE)))
                    .status(StatusRequest.getDefaultInstance()));
    return IncarnationReport.of(refusal.getTrailers()).orElseThrow().incarnation();
  }
}
