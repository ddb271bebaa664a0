package io.leasehold.raft.jraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Each entry has 1 MiB. The quota gives a snapshot for every 10 entries, and a log of 30. */
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private final LogRetention retention = new LogRetention();
  private LogLimits limits = new LogLimits(1000, 160 * MIB, Long.MAX_VALUE);
  private long snapshotBytes = 100 * MIB;

  private long cut(long cutIndex, List<Long> snapshots, long last, Long... followers) {
    return retention.cut(
        new LogRetention.Log(cutIndex, snapshots, last, index -> (last - index) * MIB),
        limits,
        List.of(followers),
        snapshotBytes);
  }

  private static List<Long> everyTenth(long after, long last) {
    return LongStream.rangeClosed(after / 10 + 1, last / 10).map(n -> n * 10).boxed().toList();
  }

  @Test
  void oneIntervalIsKeptHoweverFrequentTheSnapshotsAre() {
    assertThat(cut(0, List.of(10L, 18L, 19L, 20L), 20)).isEqualTo(10);
    limits = new LogLimits(2, 160 * MIB, Long.MAX_VALUE);
    assertThat(cut(0, List.of(10L, 18L, 19L, 20L), 20)).isEqualTo(18);
  }

  @Test
  void oversizedLogIsCutAtItsOnlySnapshot() {
    assertThat(cut(0, List.of(30L), 30)).isZero();
    assertThat(cut(0, List.of(900L), 900)).isEqualTo(900);
  }

  @Test
  void followerKeepsTheLogUntilItIsLargerThanTheStateAndTheUsualLog() {
    assertThat(cut(0, everyTenth(0, 150), 150, 25L, 150L)).isEqualTo(20);
    assertThat(cut(20, everyTenth(20, 151), 151, 25L, 151L)).isEqualTo(140);
  }

  @Test
  void followerKeepsLessOnASmallDisk() {
    limits = new LogLimits(1000, 160 * MIB, 200 * MIB);
    assertThat(cut(20, everyTenth(20, 70), 70, 25L)).isEqualTo(20);
    assertThat(cut(20, everyTenth(20, 71), 71, 25L)).isEqualTo(60);
  }

  @Test
  void followerWhoseLinkOutrunsTheWritesCatchesUpAlthoughTheStateShrinks() {
    long cutIndex = 0;
    long follower = 10;
    for (long last = 19; follower < last; last++) {
      long carried = (last - 19) * 21 / 20;
      follower = 10 + Math.max(0, carried - 100);
      cutIndex = cut(cutIndex, everyTenth(cutIndex, last), last, follower);
      snapshotBytes = MIB;
      assertThat(cutIndex).isBetween(last - 130, follower);
    }
  }
}
