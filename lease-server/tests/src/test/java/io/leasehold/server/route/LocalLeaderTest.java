package io.leasehold.server.route;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.server.fake.FakeReplica;
import io.leasehold.server.fake.RoutedReplicas;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests renewals served from memory. Leases 1 and 2 exist. */
final class LocalLeaderTest {
  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas("n1", "n2");

  private final FakeReplica replica = replicas.replica("n1");
  private final LocalLeader leader =
      new LocalLeader(
          replica.log(), replica.state(), System::nanoTime, result -> {}, (request, why) -> {});

  @BeforeEach
  void start() {
    replicas.apply("n1", new Command.Grant(1, 30_000));
    replicas.apply("n1", new Command.Grant(2, 20_000));
  }

  @Test
  void renewReturnsTtlsAndANegativeCodeForUnknownLeases() {
    long[] answers = new long[3];
    assertThat(leader.renew(new long[] {1, 404, 2}, 3, answers)).isEqualTo(2);
    assertThat(answers[0]).isEqualTo(30_000);
    assertThat(answers[1]).isNegative();
    assertThat(answers[2]).isEqualTo(20_000);
  }

  @Test
  void renewMayWriteResultsOverTheIdArray() {
    long[] leases = {2, 404, 1, 1};
    assertThat(leader.renew(leases, 3, leases)).isEqualTo(2);
    assertThat(leases[0]).isEqualTo(20_000);
    assertThat(leases[1]).isNegative();
    assertThat(leases[2]).isEqualTo(30_000);
    // Beyond the count nothing is touched.
    assertThat(leases[3]).isEqualTo(1);
  }

  @Test
  void nothingIsAcknowledgedWithoutAProofOfLeadership() {
    replica.certain(false);
    long[] answers = new long[2];
    assertThat(leader.renew(new long[] {1, 2}, 2, answers)).isZero();
    assertThat(Arrays.stream(answers)).allMatch(answer -> answer < 0);
  }

  @Test
  void memberThatDoesNotLeadRenewsNothing() {
    replicas.elect("n2");
    await().until(() -> replica.lessor() == null);
    long[] answers = new long[2];
    assertThat(leader.renew(new long[] {1, 2}, 2, answers)).isZero();
    assertThat(Arrays.stream(answers)).allMatch(answer -> answer < 0);
  }
}
