package io.leasehold.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.directory.ClusterIdentity;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RefusalsTest {
  private static final long SECOND = 1_000_000_000;
  private static final String CALLS = "calls to n3";
  private long now;
  private final Refusals refusals = new Refusals(() -> now);

  /** Refuses once a second for half a minute, and returns the seconds at which that was logged. */
  private List<Integer> loggedAt(String reason) {
    List<Integer> seconds = new ArrayList<>();
    for (int i = 0; i < 30; i++, now += SECOND) {
      if (refusals.refused(CALLS, reason)) {
        seconds.add(i);
      }
    }
    return seconds;
  }

  @Test
  void anotherClusterIdIsLoggedOnlyWhenItOutlastsAJoin() {
    assertThat(loggedAt(ClusterIdentity.mismatch("n1", "1", "2"))).containsExactly(20);
  }

  @Test
  void refusalIsReportedUntilACallIsAcceptedOrTheCallsEnd() {
    assertThat(loggedAt("removed")).containsExactly(1);
    assertThat(refusals.current()).containsExactly("calls to n3 are refused: removed");
    refusals.accepted(CALLS);
    assertThat(refusals.current()).isEmpty();

    assertThat(loggedAt("removed")).containsExactly(1);
    now += 2 * SECOND;
    assertThat(refusals.current()).isEmpty();
  }
}
