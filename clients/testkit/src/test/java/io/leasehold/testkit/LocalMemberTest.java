package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.FatalError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests how the failures of a member are described. */
final class LocalMemberTest {
  @Test
  void firstFatalErrorIsReportedAndNotItsEffects() {
    LocalMember member =
        new LocalMember(
            new Member(1, "n1", "127.0.0.1:1"),
            List.of(),
            null,
            null,
            null,
            new ConditionWaiter(() -> 0, Duration.ZERO));
    member.failed(FatalError.of("cannot apply log entry 7", new IllegalStateException()));
    member.failed(FatalError.of("the Raft log failed"));
    assertThat(member.condition())
        .isEqualTo("n1 is dead: cannot apply log entry 7: java.lang.IllegalStateException");
  }

  @Test
  void startFailureWithoutAMessageIsNamed() {
    assertThat(ClusterException.of(new CompletionException(new StackOverflowError())))
        .hasMessage("java.lang.StackOverflowError");
  }

  @Test
  void onWindowsTheErrorPointsToContainers() {
    String system = System.setProperty("os.name", "Windows 11");
    try (LeaseholdCluster cluster = LeaseholdCluster.of(1)) {
      assertThatThrownBy(cluster::open).hasMessageContainingAll("Windows", "Testcontainers");
    } finally {
      System.setProperty("os.name", system);
    }
  }
}
