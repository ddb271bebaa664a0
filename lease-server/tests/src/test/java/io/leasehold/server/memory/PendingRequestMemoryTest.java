package io.leasehold.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.memory.PendingRequestMemory.Priority;
import org.junit.jupiter.api.Test;

final class PendingRequestMemoryTest {
  private final PendingRequestMemory memory = new PendingRequestMemory(800);

  @Test
  void eachPriorityLeavesRoomForTheNext() {
    assertThat(fill(Priority.LARGE_WRITE)).isEqualTo(600);
    assertThat(fill(Priority.SMALL_HELD_WRITE)).isEqualTo(100);
    assertThat(fill(Priority.SMALL_ROUTED)).isEqualTo(100);
  }

  @Test
  void oneRequestAboveTheLimitFitsBesideRenewals() {
    assertThat(memory.tryTake(1, Priority.SMALL_ROUTED)).isTrue();
    assertThat(memory.tryTake(2000, Priority.LARGE_WRITE)).isTrue();
    assertThat(memory.tryTake(2000, Priority.LARGE_WRITE)).isFalse();
    assertThat(fill(Priority.SMALL_ROUTED)).isEqualTo(399);

    memory.release(2000);
    assertThat(fill(Priority.SMALL_ROUTED)).isEqualTo(400);
  }

  private int fill(Priority priority) {
    int bytes = 0;
    while (memory.tryTake(1, priority)) {
      bytes++;
    }
    return bytes;
  }
}
