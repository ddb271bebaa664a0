package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.deleteRequest;
import static io.leasehold.cluster.Keys.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that three members compact history and clear the NOSPACE alarm without an operator. */
@Tag("long")
@Timeout(600)
final class AutoCompactionIT {
  private static final int VALUE_BYTES = 64 << 10;

  /** A value is written as the key's present one and as a version of its history. */
  private static final long PUT_BYTES = 2 * VALUE_BYTES;

  private static final int KEYS = 8;
  private static final int PUTS_PER_BEAT = 50;
  private static final Duration SETTLED_MAX = Duration.ofSeconds(30);
  private static final Duration RECOVERED_MAX = Duration.ofMinutes(3);

  @TempDir Path home;

  /** The values must not become smaller on disk. */
  private final Random random = new Random(1);

  private void put(MemberProcess through, String key) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    through.keys().put(putRequest(key).setValue(ByteString.copyFrom(value)).build());
  }

  @Test
  void writingThreeTimesTheQuotaSucceedsWithAutoCompaction() throws Exception {
    long quotaBytes = 256 << 20;
    long puts = 3 * quotaBytes / PUT_BYTES;
    try (LoopbackCluster cluster =
        LoopbackCluster.start(home, "--quota-backend-bytes", String.valueOf(quotaBytes))) {
      MemberProcess follower = cluster.follower();
      int beats = 0;
      try (RecordingWatcher watching = RecordingWatcher.prefix(follower, "beat/", 0)) {
        for (int i = 0; i < puts; i++) {
          put(cluster.member(i % 3), "large/" + i % KEYS);
          if (i % PUTS_PER_BEAT == 0) {
            Keys.put(cluster.member(i % 3), "beat/" + beats++, "v");
          }
        }
        List<Event> events = watching.awaitEvents(beats, SETTLED_MAX);
        assertThat(events).hasSize(beats);
      }
      for (MemberProcess member : cluster.members()) {
        assertThat(member.status().getErrorsList()).isEmpty();
        assertThat(member.status().getDbSize()).isLessThan(quotaBytes);
        assertThat(MetricsPage.value(member, "leasehold_key_compacted_revision")).isPositive();
        assertThat(Keys.withPrefix(member, "beat/")).hasSize(beats);
      }
      assertThat(cluster.awaitEqualStates(SETTLED_MAX)).isNotNull();
    }
  }

  @Test
  void fullClusterAcceptsWritesAgainAfterKeysAreDeleted() {
    long quotaBytes = 32 << 20;
    try (LoopbackCluster cluster =
        LoopbackCluster.start(home, "--quota-backend-bytes", String.valueOf(quotaBytes))) {
      fillWithKeys(cluster, quotaBytes);
      MemberProcess follower = cluster.follower();
      follower
          .keys()
          .deleteRange(deleteRequest("large/").setRangeEnd(Keys.endOf("large/")).build());
      for (MemberProcess member : cluster.members()) {
        Conditions.await(
            "writes through " + member.name(),
            RECOVERED_MAX,
            () -> Keys.put(member, "small/" + member.name(), "v") > 0);
      }
      Conditions.await(
          "no alarm is left",
          RECOVERED_MAX,
          () ->
              cluster.members().stream()
                  .allMatch(member -> member.status().getErrorsList().isEmpty()));
    }
  }

  private void fillWithKeys(LoopbackCluster cluster, long quotaBytes) {
    StatusRuntimeException refused = null;
    for (int i = 0; refused == null; i++) {
      assertThat(i * (long) VALUE_BYTES).as("bytes of keys").isLessThan(2 * quotaBytes);
      try {
        put(cluster.member(i % 3), "large/" + i);
      } catch (StatusRuntimeException e) {
        refused = e;
      }
    }
    assertThat(refused.getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
  }
}
