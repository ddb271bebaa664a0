package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/** Writes values that do not compress, and measures the log that they leave. */
final class LargeValues {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private LargeValues() {}

  static void put(MemberProcess member, String key, int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    member.keys().put(Keys.putRequest(key).setValue(ByteString.copyFrom(value)).build());
  }

  /** Overwrites one key. A put that is refused while space is being freed is repeated. */
  static void overwrite(MemberProcess member, int bytes, int times) {
    for (int i = 0; i < times; i++) {
      Conditions.await(
          "put " + i + " is accepted",
          PATIENCE,
          () -> {
            put(member, "large", bytes);
            return true;
          });
    }
  }

  static void defragment(MemberProcess member) {
    MaintenanceGrpc.newBlockingStub(member.channel())
        .defragment(DefragmentRequest.getDefaultInstance());
  }

  /** Overwrites one key, and stops the only member so that its next start rewrites all versions. */
  static void stopWithCompactionDue(
      LoopbackCluster cluster, MemberProcess member, int bytes, int times) {
    // RocksDB merges level 0 into the level below only if level 0 is not much smaller.
    int timesOnLevel0 = times / 10;
    overwrite(member, bytes, times - timesOnLevel0);
    // The restart deletes the log's WALs, which would double its size.
    cluster.crashAndRestart();
    defragment(member);
    overwrite(member, bytes, timesOnLevel0);
    assertThat(member.stop()).isZero();

    // Each close() flushes a level-0 table, and RocksDB compacts them once there are four.
    Path state = member.dataDirectory().resolve("state");
    for (int table = 0; table < 4; table++) {
      try (RocksStateStore store = RocksStateStore.openWithoutCompactions(state)) {
        store.commit(store.appliedIndex(), store.appliedTerm());
      }
    }
  }

  static long logBytes(MemberProcess member) {
    return Arrays.stream(member.dataDirectory().resolve("raft/log").toFile().listFiles())
        .mapToLong(File::length)
        .sum();
  }

  static void awaitGrant(MemberProcess member) {
    Conditions.await("a lease is granted", PATIENCE, () -> member.grant(0, 60).getID() != 0);
  }
}
