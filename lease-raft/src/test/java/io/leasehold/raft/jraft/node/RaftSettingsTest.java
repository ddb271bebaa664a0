package io.leasehold.raft.jraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftSettingsTest {
  @Test
  void entriesInMemoryLeaveRoomInASmallHeap() {
    assertThat(RaftSettings.logsInMemoryBytes(256L << 20)).isEqualTo(32L << 20);
    assertThat(RaftSettings.logsInMemoryBytes(16L << 30)).isEqualTo(256L << 20);
  }
}
