package io.leasehold.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RequestMemoryTest {
  private static final long LIMIT = 4_000_000;
  private static final long BATCH = 25_000;

  private final RequestMemory memory = new RequestMemory(LIMIT, LIMIT / 4, () -> 0);

  @Test
  void oneRequestAboveTheLimitFitsBesideAnOpenRenewalStream() {
    assertThat(memory.grow(0, BATCH)).isTrue();

    assertThat(memory.grow(0, 2 * LIMIT)).isTrue();
    assertThat(memory.grow(0, LIMIT / 4)).isFalse();
  }

  @Test
  void requestAboveTheLimitLeavesTheReserveOfSmallOnes() {
    assertThat(memory.grow(0, 2 * LIMIT)).isTrue();

    assertThat(fillWithBatches()).isEqualTo(LIMIT / 4);
  }

  @Test
  void bodyOfUnknownLengthDoesNotCompeteWithItself() {
    assertThat(memory.grow(0, BATCH)).isTrue();
    assertThat(memory.grow(BATCH, LIMIT)).isTrue();
    assertThat(memory.grow(LIMIT, 2 * LIMIT)).isTrue();
    memory.release(2 * LIMIT);

    assertThat(fillWithBatches()).isEqualTo(LIMIT + LIMIT / 4);
  }

  @Test
  void refusedRequestKeepsItsEarlierReservation() {
    assertThat(memory.grow(0, LIMIT)).isTrue();
    assertThat(memory.grow(0, BATCH)).isTrue();

    assertThat(memory.grow(BATCH, LIMIT)).isFalse();

    assertThat(fillWithBatches()).isEqualTo(LIMIT / 4 - BATCH);
  }

  /** Returns the bytes that fitted. */
  private long fillWithBatches() {
    long bytes = 0;
    while (memory.grow(0, BATCH)) {
      bytes += BATCH;
    }
    return bytes;
  }
}
