package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a start on a nearly full ext4 disk. Unlike tmpfs, ext4 keeps the blocks of a preallocation
 * that fails halfway. Mounting the disk needs root.
 */
@Tag("tools")
@Timeout(300)
final class FullExt4DiskIT {
  private static final int VALUE_BYTES = 500_000;
  private static final long MIB = 1 << 20;

  @TempDir Path home;

  /**
   * On a disk of 400 MiB, a member needs about 5 MiB to run. It trims a log of more than 32 MiB.
   */
  @ParameterizedTest(name = "{0} puts, {1} MiB free, killed: {2}")
  @CsvSource({"80, 3, false", "80, 0, true", "4, 8, false"})
  void memberStartsWithItsData(int puts, int freeMebibytes, boolean isKilled) throws IOException {
    try (LoopDisk disk = makeDisk(400);
        LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      MemberProcess member = startOn(disk, cluster);
      long lease = member.grant(0, 3600).getID();
      LargeValues.overwrite(member, VALUE_BYTES, puts);
      if (isKilled) {
        member.kill();
      } else {
        assertThat(member.stop()).isZero();
      }
      fill(disk, freeMebibytes);

      member.start();
      cluster.awaitReady();
      assertThat(Keys.get(member, "large").getVersion()).isEqualTo(puts);
      member.revoke(lease);
      assertThat(LargeValues.logBytes(member)).isLessThan(32 * MIB);
      assertThat(disk.bytesFree()).isGreaterThan(MIB);
      assertThat(member.stop()).isZero();
      assertThat(member.logText()).doesNotContain("No space left");
    }
  }

  /**
   * The compaction takes 52 of the 68 MiB. The log may preallocate its files before that, but not
   * afterwards. The disk is so large that the log is never cut, and needs no compaction of its own.
   */
  @Test
  void logPreallocatesNoSpaceThatACompactionHasTaken() throws IOException {
    try (LoopDisk disk = makeDisk(800);
        LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      MemberProcess member = startOn(disk, cluster);
      long lease = member.grant(0, 3600).getID();
      LargeValues.stopWithCompactionDue(cluster, member, VALUE_BYTES, 110);
      // Hard links keep the former tables, as those of a snapshot do.
      String state = member.dataDirectory().resolve("state").toString();
      HostPrograms.run("cp", "-al", state, disk.directory().resolve("links").toString());
      fill(disk, 68);

      member.start();
      cluster.awaitReady();
      assertThat(disk.bytesFree()).isGreaterThan(8 * MIB);
      assertThat(Keys.get(member, "large").getVersion()).isEqualTo(110);
      member.revoke(lease);
      assertThat(member.stop()).isZero();
      assertThat(member.logText()).doesNotContain("No space left");
    }
  }

  private LoopDisk makeDisk(int mebibytes) throws IOException {
    String obstacle = LoopDisk.reasonUnmountable();
    assumeTrue(obstacle == null, obstacle);
    // The member runs as root, and must not find blocks that are reserved for root.
    return LoopDisk.make(home, "n1", mebibytes, "-m", "0", "-b", "4096");
  }

  private static MemberProcess startOn(LoopDisk disk, LoopbackCluster cluster) {
    MemberProcess member = cluster.member(0);
    member.kill();
    member.useData(disk.directory().resolve(member.name()));
    member.start();
    cluster.awaitReady();
    return member;
  }

  private static void fill(LoopDisk disk, int freeMebibytes) throws IOException {
    HostPrograms.run("sync", "-f", disk.directory().toString());
    String ballast = disk.directory().resolve("ballast").toString();
    disk.fill();
    HostPrograms.run("truncate", "--size=-" + freeMebibytes + "M", ballast);
    HostPrograms.run("sync", "-f", ballast);
    assertThat(disk.bytesFree()).isLessThan((freeMebibytes + 1) * MIB);
  }
}
