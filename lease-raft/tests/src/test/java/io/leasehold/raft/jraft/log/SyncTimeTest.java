package io.leasehold.raft.jraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncTimeTest {
  private final SyncTime time = new SyncTime();

  private long millisAfterWrite(long begunMillis, long endedMillis, int syncs) {
    time.written(begunMillis * 1_000_000, endedMillis * 1_000_000, syncs);
    return time.micros() / 1000;
  }

  @Test
  void pauseIsNotTakenForTheSpeedOfTheDiskEvenIfTheLogAndTheVoteBothMeetIt() {
    assertThat(millisAfterWrite(0, 2, 1)).isEqualTo(2);
    assertThat(millisAfterWrite(100, 3100, 1)).isEqualTo(2);
    assertThat(millisAfterWrite(1000, 3102, 2)).isEqualTo(2);
    assertThat(millisAfterWrite(3200, 3206, 2)).isEqualTo(3);
  }

  @Test
  void twoSlowWritesInARowShowASlowDiskUntilOneIsFast() {
    assertThat(millisAfterWrite(0, 2, 1)).isEqualTo(2);
    assertThat(millisAfterWrite(100, 2100, 2)).isEqualTo(2);
    assertThat(millisAfterWrite(2100, 3100, 1)).isEqualTo(1000);
    assertThat(millisAfterWrite(3100, 3101, 1)).isEqualTo(1);
  }
}
