package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Counts the device flushes of a member on ext4 with a journal. */
@Timeout(120)
@Tag("cluster")
final class FlushesIT {
  private static final int PUTS = 200;

  /** A smaller file system gets blocks of 1 KiB, which no real disk has. */
  private static final int DISK_MEBIBYTES = 1024;

  /** The column of completed flushes in a block device's statistics. */
  private static final int FLUSHES_COLUMN = 15;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path home;

  @Test
  void singlePutTakesAboutOneFlush() throws IOException {
    ClusterPlan plan =
        ClusterPlan.of(home, ServerProgram.LEASEHOLD).withSize(1).withDiskMebibytes(DISK_MEBIBYTES);
    Skips.unless(FaultBackend.PROCESS, plan);
    try (FaultCluster cluster = FaultBackend.PROCESS.open(plan)) {
      cluster.start();
      MemberProcess member = cluster.leader();
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .setValue(ByteString.copyFromUtf8("v".repeat(256)))
              .build();
      long before = flushes(member);
      for (int i = 0; i < PUTS; i++) {
        var unused = member.keys().put(put);
      }
      assertThat((flushes(member) - before) / (double) PUTS).isBetween(1.0, 1.3);
    }
  }

  private static long flushes(MemberProcess member) throws IOException {
    Path device = Path.of(Files.getFileStore(member.dataDirectory()).name()).getFileName();
    String statistics = Files.readString(Path.of("/sys/block").resolve(device).resolve("stat"));
    return Long.parseLong(statistics.strip().split("\\s+", -1)[FLUSHES_COLUMN]);
  }
}
