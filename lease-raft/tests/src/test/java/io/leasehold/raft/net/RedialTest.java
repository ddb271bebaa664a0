package io.leasehold.raft.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RedialTest {
  private long now;

  @Test
  void connectionIsClosedOnceASecondWhileItIsRefused() {
    Redial redial = new Redial(() -> now);
    int closed = 0;
    for (; now < 5_000_000_000L; now += 50_000_000) {
      redial.refused();
      closed += redial.takeIfDue() ? 1 : 0;
    }
    assertThat(closed).isEqualTo(5);

    redial.accepted();
    assertThat(redial.takeIfDue()).isFalse();
  }
}
