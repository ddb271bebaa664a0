package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a member whose disk is smaller than what is written to it. Mounting the disk needs root.
 */
@Tag("tools")
@Timeout(300)
final class SmallDiskIT {
  private static final int VALUE_BYTES = 500_000;
  private static final long MIB = 1 << 20;

  @TempDir Path home;
  @TempDir Path disk;
  private LoopbackCluster cluster;

  /** Starts a cluster, and moves a member to the small disk: a follower, if there is one. */
  private MemberProcess start(Server server, int members, String diskSize, String... flags) {
    assumeTrue(
        HostPrograms.works("mount", "-t", "tmpfs", "-o", "size=" + diskSize, "small", "" + disk),
        "mounting a small disk needs root");
    cluster = LoopbackCluster.start(server, home, "384m", members, flags);
    MemberProcess member = members == 1 ? cluster.member(0) : cluster.follower();
    member.stop();
    HostPrograms.run("cp", "-a", member.dataDirectory().toString(), disk.toString());
    member.useData(disk.resolve(member.name()));
    member.start();
    cluster.awaitReady();
    return member;
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
    boolean unused = HostPrograms.works("umount", disk.toString());
  }

  @Test
  void logStaysWithinItsBoundWhileOneKeyIsOverwritten() {
    MemberProcess member = start(Server.LEASEHOLD, 1, "1g", "--quota-backend-bytes", "256MiB");

    for (int i = 0; i < 200; i++) {
      LargeValues.overwrite(member, VALUE_BYTES, 10);
      assertThat(LargeValues.logBytes(member)).isLessThan((256 / 4 + 96) * MIB);
      assertThat(usedBytes()).isLessThan((256 * 5 / 2 + 128) * MIB);
    }

    LargeValues.awaitGrant(member);
    cluster.crashAndRestart();
    assertThat(Keys.get(member, "large").getVersion()).isGreaterThanOrEqualTo(2000);
  }

  @Test
  void historyIsFreedOnADiskThatIsSmallerThanTheQuota() {
    MemberProcess member = start(Server.LEASEHOLD, 1, "400m");

    LargeValues.overwrite(member, VALUE_BYTES, 1200);

    LargeValues.awaitGrant(member);
  }

  @Test
  void idleFollowerFreesTheTablesThatItsSnapshotKept() {
    MemberProcess member =
        start(
            Server.LEASEHOLD, 3, "1g", "--quota-backend-bytes", "256MiB", "--snapshot-count", "10");
    LargeValues.overwrite(cluster.leader(), VALUE_BYTES, 100);
    member.compact(Keys.delete(member, "large"));

    LargeValues.defragment(member);

    String snapshots = member.dataDirectory().resolve("raft/snapshot").toString();
    Conditions.await(
        "the snapshot is as small as the state",
        LargeValues.PATIENCE,
        () -> HostPrograms.run("du", "-sm", snapshots).matches("(?s)[0-4]\\s.*"));
  }

  @Test
  void memberTrimsItsLogOnAFullDiskBeforeItStarts() {
    MemberProcess member = start(Server.LEASEHOLD, 1, "3g");
    long lease = member.grant(0, 3600).getID();
    int puts = 250;
    LargeValues.overwrite(member, VALUE_BYTES, puts);
    assertThat(LargeValues.logBytes(member)).isGreaterThan(112 * MIB);
    member.kill();
    HostPrograms.run("mount", "-o", "remount,size=600m", disk.toString());
    HostPrograms.run("rm", "-f", member.dataDirectory().resolve("reserve").toString());
    boolean unused = HostPrograms.works("cp", "/dev/zero", disk.resolve("ballast").toString());
    assertThat(disk.toFile().getUsableSpace()).isZero();

    member.start();
    cluster.awaitReady();

    LargeValues.awaitGrant(member);
    assertThat(LargeValues.logBytes(member)).isLessThan(112 * MIB);
    assertThat(Keys.get(member, "large").getVersion()).isGreaterThanOrEqualTo(puts);
    assertThat(LoopbackCluster.leaseIds(member)).contains(lease);
  }

  /** The compaction rewrites 25 MB, so it takes all of the 16 MiB that are free before it fails. */
  @Test
  void memberStartsThoughACompactionIsDueThatDoesNotFit() {
    MemberProcess member = start(Server.LEASEHOLD, 1, "400m");
    long lease = member.grant(0, 3600).getID();
    LargeValues.stopWithCompactionDue(cluster, member, VALUE_BYTES, 50);
    assertThat(LargeValues.logBytes(member)).as("too small for a trim").isLessThan(32 * MIB);
    long ballastBytes = disk.toFile().getUsableSpace() - 16 * MIB;
    HostPrograms.run("fallocate", "-l", "" + ballastBytes, disk.resolve("ballast").toString());

    member.start();
    cluster.awaitReady();

    Conditions.await(
        "the compaction has failed",
        LargeValues.PATIENCE,
        () -> MetricsPage.value(member, "leasehold_engine_rocksdb_background_errors") > 0);
    assertThat(Keys.get(member, "large").getVersion()).isEqualTo(50);
    member.revoke(lease);
    assertThat(member.stop()).isZero();
  }

  private long usedBytes() {
    return disk.toFile().getTotalSpace() - disk.toFile().getUsableSpace();
  }
}
