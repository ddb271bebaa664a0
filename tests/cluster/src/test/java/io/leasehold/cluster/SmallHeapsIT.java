package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests members that replicate more data than their heaps can hold. */
@Tag("tools")
@Timeout(240)
final class SmallHeapsIT {
  @TempDir Path home;

  /** A restarted leader commits nothing until the follower has its whole log. */
  @ParameterizedTest
  @CsvSource({"500000, 40", "1570000, 75"})
  void restartedMemberAndLaggingMemberRecoverAsAMajority(int valueBytes, int puts) {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "96m", 3)) {
      MemberProcess lagging = cluster.follower();
      lagging.kill();
      MemberProcess restarted = cluster.follower();
      LargeValues.overwrite(cluster.leader(), valueBytes, puts);
      cluster.running().forEach(MemberProcess::kill);

      restarted.start();
      lagging.start();

      LargeValues.awaitGrant(restarted);
      cluster.awaitEqualStates(LargeValues.PATIENCE);
      assertThat(Keys.get(lagging, "large").getVersion()).isGreaterThanOrEqualTo(puts);
      assertThat(cluster.running()).hasSize(2);
    }
  }
}
