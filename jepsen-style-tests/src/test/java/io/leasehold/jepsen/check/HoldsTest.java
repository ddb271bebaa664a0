package io.leasehold.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.check.Holds.Beginning;
import io.leasehold.jepsen.trace.Entry.Held;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldsTest {
  private static final List<Beginning> NONE = List.of();
  private static final List<Beginning> RESTORE = List.of(new Beginning(100, 200, true));
  private static final List<Beginning> WIPE = List.of(new Beginning(100, 200, false));

  @Test
  void holdsOfOneLockMustNotOverlap() {
    assertThat(violated(NONE, hold(1, 0, 10), hold(2, 10, 20))).isEmpty();
    assertThat(violated(NONE, hold(1, 0, 10), new Held("other", "b", 1, 5, 20))).isEmpty();
    assertThat(violated(NONE, hold(1, 0, 11), hold(2, 10, 20)))
        .containsExactly(Property.ONE_HOLDER);
  }

  @Test
  void holdFromBeforeARestoreMayOverlapOnlyUntilItsLeaseExpires() {
    assertThat(violated(RESTORE, hold(1, 90, 200), hold(2, 110, 300))).isEmpty();
    assertThat(violated(RESTORE, hold(1, 90, 201), hold(2, 110, 300)))
        .containsExactly(Property.ONE_HOLDER);
    assertThat(violated(RESTORE, hold(1, 101, 150), hold(2, 110, 300)))
        .containsExactly(Property.ONE_HOLDER);
  }

  @Test
  void tokensMayRestartOnlyAfterAWipe() {
    assertThat(violated(NONE, hold(2, 0, 10), hold(2, 20, 30)))
        .containsExactly(Property.GROWING_TOKENS);
    assertThat(violated(RESTORE, hold(2, 0, 10), hold(1, 110, 120)))
        .containsExactly(Property.GROWING_TOKENS);
    assertThat(violated(WIPE, hold(2, 0, 10), hold(1, 110, 120))).isEmpty();
    assertThat(violated(WIPE, hold(2, 101, 105), hold(1, 110, 120)))
        .containsExactly(Property.GROWING_TOKENS);
  }

  @Test
  void theHoldsInTheTraceOfAFaultRunAreJudged() {
    Verdicts verdicts =
        Judge.judge(Trace.of(hold(2, 0, 11), hold(1, 10, 20)), RunParameters.defaults());
    assertThat(verdicts.of(Property.ONE_HOLDER).ruling()).isEqualTo(Ruling.VIOLATED);
    assertThat(verdicts.of(Property.GROWING_TOKENS).ruling()).isEqualTo(Ruling.VIOLATED);
  }

  private static Held hold(long token, long from, long to) {
    return new Held("lock", "client", token, from, to);
  }

  private static List<Property> violated(List<Beginning> beginnings, Held... holds) {
    return Holds.judge(List.of(holds), beginnings).stream()
        .filter(verdict -> verdict.ruling() == Ruling.VIOLATED)
        .map(Verdict::property)
        .toList();
  }
}
