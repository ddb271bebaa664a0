package io.leasehold.cli.it;

import static io.leasehold.cli.it.Operator.NO_LOCK_DELAY;
import static io.leasehold.cli.it.Operator.output;
import static io.leasehold.cli.it.Operator.refusal;
import static io.leasehold.cli.it.Operator.restore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Session;
import io.leasehold.harness.Background;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests backup and restore of whole clusters, and recovery from the loss of a majority. */
@Timeout(400)
@Tag("tools")
final class BackupIT {
  private static final Duration SOON = Duration.ofSeconds(60);

  /** By how much the revision rises at the least. */
  private static final long BUMP_MIN = 1_000_000_000;

  @TempDir Path home;

  private static long count(LeaseClient client, String prefix) {
    return client.keys().read(Read.of(KeyRange.prefix(Bytes.of(prefix)))).count();
  }

  @Test
  void holderThatLivesThroughARestoreKeepsItsLockAndOthersWaitForTheDelay() throws Exception {
    Path file = home.resolve("backup.db");
    try (LoopbackCluster cluster =
            LoopbackCluster.start(Server.LEASEHOLD, home.resolve("cluster"));
        LeaseClient client = LeaseClient.connect(cluster.endpoints());
        Session holder = client.openSession(Duration.ofMinutes(3))) {
      assertThat(holder.lock("nightly").tryLock()).isTrue();
      long token = holder.lock("nightly").fencingToken();
      assertThat(output(cluster.follower().endpoint(), "snapshot", "save", file.toString()))
          .endsWith("Snapshot saved at " + file + "\n");
      long lostToken;
      try (Session later = client.openSession(Duration.ofMinutes(3))) {
        assertThat(later.lock("other").tryLock()).isTrue();
        lostToken = later.lock("other").fencingToken();
      }
      cluster.members().forEach(MemberProcess::kill);
      for (MemberProcess member : cluster.members()) {
        member.wipe();
        assertThat(output("", restore(member, file))).contains("no lock for its first 180 seconds");
        member.start();
      }
      cluster.awaitReady();
      Conditions.await("the lock is held", SOON, () -> holder.lock("nightly").confirmHeld());
      assertThat(holder.lock("nightly").fencingToken()).isEqualTo(token);
      assertThat(output(cluster.endpoints(), "why", "nightly")).doesNotContain("restored");
      assertThat(output(cluster.endpoints(), "why", "other"))
          .startsWith("The cluster was restored from a backup at ")
          .contains("Nobody holds it now.");
      try (Session next = client.openSession(Duration.ofMinutes(3))) {
        assertThat(next.lock("other").tryLock()).isFalse();
        CompletableFuture<Long> waiter =
            Background.call(() -> client.tryHold("other", SOON, SOON).orElseThrow().fencingToken());
        Conditions.await("it waits", SOON, () -> count(client, "other/") == 1);
        assertThat(waiter).isNotDone();

        output(cluster.endpoints(), "lease", "revoke", "726573746f726564");
        assertThat(waiter.join()).isGreaterThan(lostToken + BUMP_MIN);
        assertThat(next.lock("nightly").tryLock()).isFalse();
      }
    }
  }

  /** The files were made by {@code tools/released-data}. */
  @ParameterizedTest
  @CsvSource({"0.2.0, 4", "0.3.0, 5", "0.4.0, 5", "0.5.0, 5", "0.6.0, 5"})
  void backupOfAReleaseIsRestoredWhole(String release, int leases) {
    Path file = Distribution.RELEASED_DATA.resolve(release + ".db");
    try (LoopbackCluster cluster =
            LoopbackCluster.start(Server.LEASEHOLD, home.resolve("cluster"), "256m", 1);
        LeaseClient root = LeaseClient.builder(cluster.endpoints()).user("root", "secret").build();
        LeaseClient web = LeaseClient.builder(cluster.endpoints()).user("web", "secret").build()) {
      MemberProcess member = cluster.member(0);
      member.kill();
      member.wipe();
      output("", restore(member, file, NO_LOCK_DELAY));
      member.start();

      Conditions.await("its keys are there", SOON, () -> count(web, "attached/") == 2);
      assertThatThrownBy(() -> count(web, "history")).hasMessageContaining("permission denied");
      assertThat(root.keys().get(Bytes.of("history")).orElseThrow().value().text())
          .isEqualTo("value 20");
      assertThat(root.leases().list()).hasSize(leases).contains(1L, 2L, 3L, -5L);
      assertThat(root.cluster().members()).hasSize(1);
      assertThat(root.keys().put(Bytes.of("next"), Bytes.empty())).isGreaterThan(BUMP_MIN);
      assertThat(output(member.endpoint(), "--user=root:secret", "why", "nightly"))
          .contains("holder-2", "holder-4");
    }
  }

  @Test
  void survivorOfALostMajorityStartsANewClusterAndTheOthersJoinIt() throws InterruptedException {
    try (LoopbackCluster cluster =
            LoopbackCluster.start(Server.LEASEHOLD, home.resolve("cluster"));
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      client.keys().put(Bytes.of("kept"), Bytes.of("value"));
      MemberProcess survivor = cluster.follower();
      List<MemberProcess> others = cluster.othersThan(survivor);
      String[] dryRun = {"recover", "--data-dir", survivor.dataDirectory().toString()};
      assertThat(survivor.stop()).isZero();
      assertThat(refusal(dryRun)).contains("so the cluster has a quorum");
      others.forEach(MemberProcess::kill);
      assertThat(output("", dryRun))
          .contains(others.get(0).name() + ": no response", "(this member)", "Nothing was changed");
      long begunNanos = System.nanoTime();
      assertThat(
              output(
                  "",
                  "recover",
                  "--data-dir",
                  survivor.dataDirectory().toString(),
                  "--dry-run=false",
                  "--lock-delay=4s"))
          .contains("start " + survivor.name() + " with its usual settings", "first 4 seconds");
      survivor.start();
      Conditions.await("it delays locks", SOON, () -> survivor.logText().contains("no lock is"));
      survivor.kill();
      long restartedNanos = System.nanoTime();
      survivor.start();
      Conditions.await("the survivor serves", SOON, () -> count(client, "kept") == 1);
      client.tryHold("first", SOON, SOON).orElseThrow().close();
      assertThat(Duration.ofNanos(System.nanoTime() - restartedNanos))
          .isGreaterThan(Duration.ofSeconds(4));
      assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isLessThan(SOON);

      // The data of the former cluster are refused, wherever they come from.
      MemberProcess former = others.get(0);
      former.start();
      assertThat(former.awaitExit()).isEqualTo(1);
      assertThat(former.logText()).contains("belongs to cluster");
      for (MemberProcess member : others) {
        member.wipe();
        member.start("--replace-member", "true");
        // Until the change is complete, the former voters must agree too.
        Conditions.await("it votes", SOON, () -> member.logText().contains("is a voter again"));
      }
      survivor.kill();
      Conditions.await("the others serve without it", SOON, () -> count(client, "kept") == 1);
    }
  }

  private static void assumeEtcd() {
    assumeTrue(
        HostPrograms.works("etcd", "--version") && HostPrograms.works("etcdutl", "version"),
        "etcd 3.5 or newer is not installed");
  }

  @Test
  void aKilledEtcdClusterMigratesInPlaceWithTheCommandsThatItsMembersPrint() {
    assumeEtcd();
    // So rarely that the databases lack the last changes.
    String[] flags = {"--backend-batch-interval", "5s"};
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.ETCD, home.resolve("etcd"), flags);
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      assertThat(
              refusal(
                  "snapshot",
                  "restore",
                  cluster.member(0).dataDirectory() + "/member/snap/db",
                  "--skip-hash-check",
                  "--data-dir=" + home.resolve("early")))
          .contains("still in use by etcd");
      for (int i = 0; i < 20; i++) {
        client.keys().put(Bytes.of("app/" + i), Bytes.of("v"));
      }
      long index = cluster.leader().status().getRaftIndex();
      for (MemberProcess member : cluster.members()) {
        Conditions.await("all have it", SOON, () -> member.status().getRaftAppliedIndex() >= index);
      }
      cluster.members().forEach(MemberProcess::kill);
      for (MemberProcess member : cluster.members()) {
        member.runBy(Server.LEASEHOLD);
        member.start();
        assertThat(member.awaitExit()).isOne();
        String log = member.logText().strip();
        output("", log.substring(log.lastIndexOf("snapshot restore")).split(" ", -1));
        member.start();
      }
      cluster.awaitReady();
      try (LeaseClient after = LeaseClient.connect(cluster.endpoints())) {
        assertThat(count(after, "app/")).isEqualTo(20);
      }
    }
  }

  @Test
  void etcdStateIsImportedAndExported() {
    assumeEtcd();
    Path fromEtcd = home.resolve("etcd.db");
    Path fromUs = home.resolve("leasehold.db");
    try (LoopbackCluster etcd =
            LoopbackCluster.start(Server.ETCD, home.resolve("etcd"), "256m", 1);
        LoopbackCluster ours =
            LoopbackCluster.start(Server.LEASEHOLD, home.resolve("ours"), "256m", 1)) {
      MemberProcess theirs = etcd.member(0);
      try (LeaseClient client = LeaseClient.connect(theirs.endpoint())) {
        client.keys().put(Bytes.of("app/one"), Bytes.of("1"));
        client.keys().put(Bytes.of("app/two"), Bytes.of("2"));
      }
      output(theirs.endpoint(), "user", "add", "root:secret");
      output(theirs.endpoint(), "user", "grant-role", "root", "root");
      output(theirs.endpoint(), "auth", "enable");
      output(theirs.endpoint(), "--user", "root:secret", "snapshot", "save", fromEtcd.toString());
      MemberProcess member = ours.member(0);
      member.kill();
      member.wipe();
      output("", restore(member, fromEtcd, NO_LOCK_DELAY));
      member.start();
      try (LeaseClient client =
          LeaseClient.builder(member.endpoint()).user("root", "secret").build()) {
        Conditions.await("etcd's keys are there", SOON, () -> count(client, "app/") == 2);
        client.keys().put(Bytes.of("app/three"), Bytes.of("3"));
      }
      output(member.endpoint(), "--user", "root:secret", "snapshot", "save", fromUs.toString());
      theirs.kill();
      theirs.wipe();
      assertThat(
              ChildProcess.start(Map.of(), List.of("etcdutl"), restore(theirs, fromUs)).awaitExit())
          .isZero();
      theirs.start();
      try (LeaseClient client =
          LeaseClient.builder(theirs.endpoint()).user("root", "secret").build()) {
        Conditions.await("our keys are there", SOON, () -> count(client, "app/") == 3);
      }
    }
  }

  @Test
  void tokensGrowInAnEtcdThatStartsFromABackupWithoutAWriteSinceItsRestore() {
    assumeEtcd();
    Path file = home.resolve("backup.db");
    try (LoopbackCluster etcd =
            LoopbackCluster.start(Server.ETCD, home.resolve("etcd"), "256m", 1);
        LoopbackCluster ours =
            LoopbackCluster.start(Server.LEASEHOLD, home.resolve("ours"), "256m", 1);
        LeaseClient before = LeaseClient.connect(ours.endpoints());
        LeaseClient after = LeaseClient.connect(etcd.endpoints())) {
      MemberProcess member = ours.member(0);
      before.keys().put(Bytes.of("app/one"), Bytes.of("1"));
      output(member.endpoint(), "snapshot", "save", file.toString());
      member.kill();
      member.wipe();
      output("", restore(member, file));
      member.start();
      Conditions.await("it is restored", SOON, () -> count(before, "app/") == 1);
      Path second = home.resolve("second.db");
      output(member.endpoint(), "snapshot", "save", second.toString());
      long lastToken = before.keys().put(Bytes.of("app/two"), Bytes.of("2"));

      MemberProcess theirs = etcd.member(0);
      theirs.kill();
      theirs.wipe();
      String[] words = restore(theirs, second, "--bump-revision", "1000", "--mark-compacted");
      assertThat(ChildProcess.start(Map.of(), List.of("etcdutl"), words).awaitExit()).isZero();
      theirs.start();
      Conditions.await("etcd has the one key", SOON, () -> count(after, "") == 1);
      assertThat(after.keys().put(Bytes.of("app/two"), Bytes.of("2"))).isGreaterThan(lastToken);
    }
  }

  @Test
  void recoverDetectsQuorumDespiteAuthAndLostMembersCanBeRemoved() {
    try (LoopbackCluster cluster =
        LoopbackCluster.start(Server.LEASEHOLD, home.resolve("cluster"))) {
      MemberProcess survivor = cluster.member(0);
      String endpoint = survivor.endpoint();
      output(endpoint, "user", "add", "root:secret");
      output(endpoint, "user", "grant-role", "root", "root");
      output(endpoint, "auth", "enable");
      assertThat(survivor.stop()).isZero();
      String data = "--data-dir=" + survivor.dataDirectory();
      String user = "--user=root:secret";
      assertThat(refusal("recover", data, "--dry-run=false")).contains("n2 may be running");
      assertThat(refusal("recover", data, user)).contains("the cluster has a quorum");
      cluster.member(1).kill();
      cluster.member(2).kill();
      output("", "recover", data, "--dry-run=false");
      survivor.start();
      assertThat(output(endpoint, user, "--command-timeout=50s", "member", "remove", "n2"))
          .contains("removed from cluster");
    }
  }
}
