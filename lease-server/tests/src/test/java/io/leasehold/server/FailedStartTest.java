package io.leasehold.server;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.Environment;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.fake.FakeCluster;
import io.leasehold.server.fake.FakeEngine;
import io.leasehold.server.wiring.MemberEngine;
import io.leasehold.server.wiring.StartException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a member whose port is taken leaves no thread behind, as a test kit needs. */
final class FailedStartTest {
  @ParameterizedTest
  @CsvSource({
    "--listen-client-urls,--listen-metrics-urls",
    "--listen-metrics-urls,--listen-client-urls"
  })
  void aTakenPortLeavesNoThreadRunning(String takenOption, String freeOption) throws Exception {
    Set<Thread> before = serverThreads();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        FakeCluster replicas = new FakeCluster(System::nanoTime, 500_000_000, "n1")) {
      ServerConfig config =
          ServerConfig.of(
              List.of(
                  "--name=n1",
                  takenOption + "=http://127.0.0.1:" + taken.getLocalPort(),
                  freeOption + "=http://127.0.0.1:0"),
              Map.of());
      MemberEngine.Starter engine = FakeEngine.starter(replicas, new HashMap<>());

      assertThatThrownBy(
              () -> LeaseholdServer.start(config, engine, Environment.ofProcess(), why -> {}))
          .isInstanceOf(StartException.class)
          .hasMessageStartingWith(takenOption);
      await().untilAsserted(() -> assertThat(serverThreads()).isSubsetOf(before));
    }
  }

  private static Set<Thread> serverThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("router|space-quota|insight|(client|admin)-.*"))
        .collect(Collectors.toSet());
  }
}
