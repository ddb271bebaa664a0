package io.leasehold.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FencedWrite;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.sockets.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class WorkloadContextTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  /** Unreachable members. */
  private static Map<String, HostPort> nobody() {
    HostPort nowhere = new HostPort("127.0.0.1", 1);
    return Map.of("n1", nowhere, "n2", nowhere, "n3", nowhere);
  }

  static List<String> workloads() {
    return Workloads.names();
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void clientsOfAnUnreachableClusterRecordFailuresAndStopOnClose(String name) {
    try (Connections connections = new Connections(nobody())) {
      WorkloadContext context =
          new WorkloadContext(connections, new RunClock(), 1, true, entries::add);
      try (context) {
        Workloads.of(name).begin(context);
        LastingLeases.begin(context, 60);
        await("something is tried").atMost(SOON).until(() -> ops().findAny().isPresent());
      }
      long recorded = ops().count();
      await("nothing is recorded any more")
          .during(Duration.ofMillis(300))
          .until(() -> ops().count() == recorded);

      assertThat(ops()).hasSize((int) recorded).noneMatch(Op::mayHaveHappened);
      assertThat(context.lasting()).isEmpty();
    }
  }

  private Stream<Op> ops() {
    return entries.stream().filter(Op.class::isInstance).map(Op.class::cast);
  }

  @Test
  void randomChoicesDependOnlyOnTheSeed() {
    try (Connections connections = new Connections(nobody());
        WorkloadContext one =
            new WorkloadContext(connections, new RunClock(), 5, true, entries::add);
        WorkloadContext same =
            new WorkloadContext(connections, new RunClock(), 5, true, entries::add);
        WorkloadContext other =
            new WorkloadContext(connections, new RunClock(), 6, true, entries::add)) {
      long drawn = one.random("client").nextLong();
      assertThat(same.random("client").nextLong()).isEqualTo(drawn);
      assertThat(other.random("client").nextLong()).isNotEqualTo(drawn);
      assertThat(one.random("another").nextLong()).isNotEqualTo(drawn);
    }
  }

  @Test
  void fencedStoreRejectsStaleTokens() {
    FencedStore store = new FencedStore(() -> 7);

    assertThat(store.offer("a", 5)).isEqualTo(new FencedWrite("a", 1, 5, true, 7));
    assertThat(store.offer("a", 9).accepted()).isTrue();
    assertThat(store.offer("a", 9).accepted()).isTrue();
    assertThat(store.offer("a", 5)).isEqualTo(new FencedWrite("a", 4, 5, false, 7));
    assertThat(store.offer("b", 5).accepted()).isTrue();
  }
}
