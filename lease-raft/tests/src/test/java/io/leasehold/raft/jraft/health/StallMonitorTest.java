package io.leasehold.raft.jraft.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StallMonitorTest {
  private static final long HALF_SECOND = 500_000_000;

  private long nanos;
  private long write;
  private long applied;
  private long steps;
  private long committed;
  private final StallMonitor monitor =
      new StallMonitor(() -> nanos, 1000, () -> write, () -> applied, () -> steps, () -> committed);

  private String after(int seconds) {
    String stall = monitor.check();
    for (int i = 0; i < 2 * seconds; i++) {
      nanos += HALF_SECOND;
      stall = monitor.check();
    }
    return stall;
  }

  @Test
  void writeThatDoesNotReturnIsAHangingDiskUntilItDoes() {
    write = 1;
    assertThat(after(2)).isNull();
    assertThat(after(2)).isEqualTo("the disk is stalled: a write has been pending for 4 s");
    assertThat(monitor.isDiskHanging()).isTrue();
    write = 3;
    assertThat(monitor.isDiskHanging()).isFalse();
    assertThat(after(2)).isNull();
  }

  @Test
  void memberIsStalledOnlyIfItAppliesNothingOfWhatIsCommitted() {
    assertThat(after(10)).isNull();
    committed = 7;
    assertThat(after(2)).isNull();
    applied = 2;
    assertThat(after(2)).isNull();
    assertThat(after(1)).isEqualTo("nothing was applied for 3 s (committed entries waiting: 5)");
  }

  @Test
  void pauseOfTheProcessIsNoStall() {
    write = 1;
    assertThat(monitor.check()).isNull();
    nanos += 100 * HALF_SECOND;
    assertThat(monitor.check()).isNull();
  }

  @Test
  void slowCommitIsNoStallWhileItsEntriesAreBeingApplied() {
    committed = 64;
    for (steps = 0; steps < 10; steps++) {
      assertThat(after(2)).isNull();
    }
    assertThat(after(3)).startsWith("nothing was applied for 3 s");
  }
}
