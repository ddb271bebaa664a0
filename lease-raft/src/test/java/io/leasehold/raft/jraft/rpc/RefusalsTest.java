package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.directory.ClusterIdentity;
import org.junit.jupiter.api.Test;

final class RefusalsTest {
  private static final long SECOND = 1_000_000_000;

  private final Refusals refusals = new Refusals();

  @Test
  void anotherClusterIdIsLoggedOnlyWhenItOutlastsAJoin() {
    String reason = ClusterIdentity.mismatch("n1", "1", "2");
    assertThat(refusals.isWorthAWarning(reason, 0)).isFalse();
    assertThat(refusals.isWorthAWarning(reason, 15 * SECOND)).isFalse();
    assertThat(refusals.isWorthAWarning(reason, 21 * SECOND)).isTrue();
    assertThat(refusals.isWorthAWarning(reason, 22 * SECOND)).isFalse();
  }

  @Test
  void anyOtherReasonIsLoggedAtOnceAndAgainAfterAConnection() {
    assertThat(refusals.isWorthAWarning("removed", 0)).isTrue();
    assertThat(refusals.isWorthAWarning("removed", SECOND)).isFalse();
    refusals.clear();
    assertThat(refusals.isWorthAWarning("removed", SECOND)).isTrue();
  }
}
