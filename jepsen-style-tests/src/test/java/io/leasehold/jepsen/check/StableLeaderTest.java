package io.leasehold.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Reach;
import io.leasehold.jepsen.trace.Trace;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StableLeaderTest {
  private static final long SECOND = 1_000_000_000;

  @ParameterizedTest
  @CsvSource({
    "HARMLESS, n1, 31, VIOLATED",
    "NO_WRITES, 'n1,n2', 31, VIOLATED",
    "FAILOVER, n3, 31, VIOLATED",
    "FAILOVER, n1, 31, NOT_APPLICABLE",
    "FAILOVER, n1, 5, VIOLATED",
    "UNBOUNDED, n3, 31, NOT_APPLICABLE"
  })
  void termEndsOnlyForARecentFaultOfItsLeader(Reach reach, String hit, long healed, Ruling ruling) {
    Trace trace =
        Trace.of(
            new MemberState("n1", 30 * SECOND, 1, true, 1, 1, -1, ""),
            new FaultWindow("F", hit, 0, healed * SECOND),
            new MemberState("n2", 32 * SECOND, 2, true, 1, 1, -1, ""));
    RunParameters parameters = RunParameters.defaults().withReachByFault(Map.of("F", reach));

    assertThat(new StableLeader().check(Evidence.of(trace), parameters).ruling()).isEqualTo(ruling);
  }
}
