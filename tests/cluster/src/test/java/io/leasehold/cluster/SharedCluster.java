package io.leasehold.cluster;

import io.leasehold.harness.Directories;
import io.leasehold.harness.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.opentest4j.TestAbortedException;

/**
 * Runs one cluster for all test classes of a JVM that register this instance. After a failed test,
 * the cluster's logs stay and the next class gets a new cluster. The classes must not overlap.
 */
final class SharedCluster implements BeforeAllCallback, AfterEachCallback, AutoCloseable {
  private final String[] flags;
  private Path home;
  private LoopbackCluster cluster;
  private boolean hasFailed;

  SharedCluster(String... flags) {
    this.flags = flags.clone();
  }

  LoopbackCluster get() {
    return cluster;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    if (hasFailed) {
      close();
    }
    if (cluster == null) {
      home = Files.createTempDirectory("junit-shared-");
      cluster = LoopbackCluster.start(home, flags);
      // JUnit closes the values of this store after the last class.
      context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.GLOBAL).put(this, this);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    hasFailed |=
        context
            .getExecutionException()
            .filter(e -> !(e instanceof TestAbortedException))
            .isPresent();
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.close();
      if (!hasFailed) {
        Directories.delete(home);
      }
    }
    cluster = null;
    hasFailed = false;
  }
}
