package io.leasehold.server.backup;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.backup.BackupReader;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.raft.storage.backup.LeaseRecord;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupsTest {
  /** More than a connection buffers for a client that does not read. */
  private static final int LARGE_BYTES = 1 << 20;

  @TempDir private Path temp;
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");

  private Iterator<SnapshotResponse> backup(String member) {
    return cluster.maintenance(member).snapshot(SnapshotRequest.getDefaultInstance());
  }

  /** Returns the keys in a backup, and checks all that a client looks at. */
  private List<String> keys(Iterator<SnapshotResponse> parts) throws IOException {
    Path file = temp.resolve("backup.db");
    long left = -1;
    try (OutputStream out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        SnapshotResponse part = parts.next();
        if (left >= 0) {
          assertThat(part.getRemainingBytes()).isEqualTo(left - part.getBlob().size());
        }
        left = part.getRemainingBytes();
        part.getBlob().writeTo(out);
      }
    }
    assertThat(left).isZero();
    List<String> keys = new ArrayList<>();
    try (BackupReader backup = BackupReader.open(file, true)) {
      backup.forEachChange(
          event -> {
            assertThat(event).isInstanceOf(KeyEvent.Put.class);
            keys.add(text(event.key()));
          });
      backup.forEachRecord(
          (key, value) -> {
            LeaseRecord lease = LeaseRecord.of(key, value);
            keys.add("lease of " + (lease == null ? "nobody" : lease.ttlMillis()));
          });
    }
    return keys;
  }

  private static String text(ByteArray key) {
    return ByteString.copyFrom(key.array()).toStringUtf8();
  }

  @Test
  void backupOfAnyMemberHasEverythingThatWasAcknowledged() throws Exception {
    LeaseCalls.grant(cluster.leases("n1"), 0, 60);
    for (int i = 0; i < 5; i++) {
      cluster.put("n1", "k" + i, "v".repeat(LARGE_BYTES / 10));
      assertThat(keys(backup(i % 2 == 0 ? "n2" : "n1")))
          .hasSize(i + 2)
          .startsWith("k0")
          .contains("k" + i)
          .endsWith("lease of 60000");
    }
  }

  @Test
  void memberWithoutALeaderServesABackupOfItsLocalState() throws Exception {
    cluster.put("n1", "a", "");
    cluster.elect(null);
    cluster.fastForwardDeadline();
    assertThat(keys(backup("n2"))).containsExactly("a");
  }

  @Test
  void fullDiskIsReportedToTheClient() {
    cluster.replica("n2").diskFull(true);
    assertRefused(
        () -> backup("n2").next(),
        Code.INTERNAL,
        "leasehold: the member failed to do this; its log says why");
  }

  @Test
  void clientsThatReadNothingHoldUpOnlyFurtherBackups() throws Exception {
    for (int i = 0; i < 3; i++) {
      cluster.put("n1", "k" + i, "v".repeat(LARGE_BYTES));
    }
    List<RawCall> idle = List.of(idleClient(), idleClient());
    assertRefused(() -> backup("n1").next(), Code.UNKNOWN, "etcdserver: too many requests");
    cluster.put("n1", "k3", "");
    idle.get(0).close();
    await()
        .ignoreException(StatusRuntimeException.class)
        .until(() -> keys(backup("n1")).contains("k3"));
    idle.get(1).close();
  }

  private RawCall idleClient() throws Exception {
    RawCall call =
        RawCall.open(cluster.server("n1").clientPort(), "/etcdserverpb.Maintenance/Snapshot");
    call.data(RawCall.message(SnapshotRequest.getDefaultInstance().toByteArray()));
    call.halfClose();
    assertThat(SnapshotResponse.parseFrom(call.nextMessage()).getRemainingBytes()).isPositive();
    return call;
  }
}
