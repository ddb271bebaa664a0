package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class IncarnationTest {

  @Test
  void successorRemembersTheLatestPredecessors() {
    List<Long> earlier = LongStream.rangeClosed(1, Incarnation.PREDECESSORS_MAX).boxed().toList();
    Incarnation next = new Incarnation(99, earlier).successor();
    assertThat(next.isBound()).isFalse();
    assertThat(next.predecessors()).startsWith(99L, 1L).hasSameSizeAs(earlier);
    assertThat(next.successor()).isEqualTo(next);
  }

  @Test
  void formerClusterBecomesTheFirstPredecessor() {
    Incarnation restored = new Incarnation(0, List.of(1L));
    assertThat(restored.after(OptionalLong.empty())).isEqualTo(restored);
    assertThat(restored.after(OptionalLong.of(2)).predecessors()).containsExactly(2L, 1L);
  }
}
