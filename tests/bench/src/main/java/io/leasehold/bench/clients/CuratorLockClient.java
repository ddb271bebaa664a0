package io.leasehold.bench.clients;

import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Takes locks with Curator's {@link InterProcessMutex}. */
public final class CuratorLockClient implements LockClient {
  private final CuratorFramework client;

  CuratorLockClient(List<String> endpoints) {
    client =
        CuratorFrameworkFactory.builder()
            .connectString(String.join(",", endpoints))
            .ensembleTracker(false)
            .retryPolicy(new ExponentialBackoffRetry(1000, 3))
            .build();
    client.start();
  }

  public static String version() {
    return CuratorFramework.class.getPackage().getImplementationVersion();
  }

  @Override
  public Mutex mutex(String name) {
    InterProcessMutex lock = new InterProcessMutex(client, "/" + name);
    return work -> {
      lock.acquire();
      try {
        work.run();
      } finally {
        lock.release();
      }
    };
  }

  @Override
  public long queueLength(String name) throws Exception {
    return client.getChildren().forPath("/" + name).size();
  }

  @Override
  public void close() {
    client.close();
  }
}
