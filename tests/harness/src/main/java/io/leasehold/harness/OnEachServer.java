package io.leasehold.harness;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a test suite against each server that {@code -Dleasehold.servers} names: Leasehold, etcd or
 * both. All tests of a suite share the cluster, so each uses its own keys.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("io.leasehold.harness.Server#chosen")
@Timeout(180)
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
@Tag("each-server")
public abstract class OnEachServer {
  @TempDir protected static Path home;
  protected static LoopbackCluster cluster;

  @Parameter protected Server server;

  protected OnEachServer() {}

  @BeforeParameterizedClassInvocation
  protected static void startCluster(Server chosen) {
    cluster = LoopbackCluster.start(chosen, home.resolve(chosen.name()));
  }

  @AfterParameterizedClassInvocation
  protected static void stopCluster() {
    cluster.close();
  }
}
