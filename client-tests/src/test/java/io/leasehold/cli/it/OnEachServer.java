package io.leasehold.cli.it;

import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a test suite against a Leasehold cluster and, if installed, an etcd cluster. All tests of a
 * suite share the cluster.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("io.leasehold.harness.Server#present")
@Timeout(180)
abstract class OnEachServer {
  static final Duration SOON = Duration.ofSeconds(30);

  @TempDir static Path home;
  static LoopbackCluster cluster;

  @Parameter Server server;

  @BeforeParameterizedClassInvocation
  static void startCluster(Server chosen) {
    cluster = LoopbackCluster.start(chosen, home.resolve(chosen.name()));
  }

  @AfterParameterizedClassInvocation
  static void stopCluster() {
    cluster.close();
  }
}
