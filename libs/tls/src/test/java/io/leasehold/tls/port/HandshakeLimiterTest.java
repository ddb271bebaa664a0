package io.leasehold.tls.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.tls.port.HandshakeLimiter.Turn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HandshakeLimiterTest {
  private final HandshakeLimiter turns = new HandshakeLimiter();
  private final List<Integer> begun = new ArrayList<>();

  private Turn take(int number) {
    return turns.take(() -> begun.add(number));
  }

  @Test
  void handshakesBeyondTheLimitWaitInOrder() {
    for (int i = 0; i < HandshakeLimiter.RUNNING_MAX; i++) {
      assertThat(take(i)).isEqualTo(Turn.NOW);
    }
    assertThat(take(1001)).isEqualTo(Turn.LATER);
    assertThat(take(1002)).isEqualTo(Turn.LATER);
    assertThat(begun).isEmpty();
    turns.release();
    assertThat(begun).containsExactly(1001);
    turns.release();
    assertThat(begun).containsExactly(1001, 1002);
    assertThat(turns.inProgress()).isEqualTo(HandshakeLimiter.RUNNING_MAX);
    for (int i = 0; i < HandshakeLimiter.RUNNING_MAX; i++) {
      turns.release();
    }
    assertThat(turns.inProgress()).isZero();
    assertThat(take(1)).isEqualTo(Turn.NOW);
  }

  @Test
  void connectionIsRejectedWhenTheQueueIsFull() {
    for (int i = 0; i < HandshakeLimiter.RUNNING_MAX + HandshakeLimiter.WAITING_MAX; i++) {
      assertThat(take(i)).isNotEqualTo(Turn.NEVER);
    }
    assertThat(take(0)).isEqualTo(Turn.NEVER);
    turns.release();
    assertThat(take(0)).isEqualTo(Turn.LATER);
  }
}
