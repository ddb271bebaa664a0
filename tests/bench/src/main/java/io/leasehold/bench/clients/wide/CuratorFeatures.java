package io.leasehold.bench.clients.wide;

import io.leasehold.bench.clients.wide.Cell.Operation;
import java.io.IOException;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMultiLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryOneTime;
import org.jspecify.annotations.Nullable;

/** Implements the features that Curator has. The only argument is ZooKeeper's endpoint. */
public final class CuratorFeatures {
  private static final String ROOT = "/curator/";

  private final CuratorFramework client;

  private CuratorFeatures(CuratorFramework client) {
    this.client = client;
  }

  public static void main(String[] arguments) throws IOException {
    int exitCode;
    try (CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(arguments[0])
            .ensembleTracker(false)
            .retryPolicy(new RetryOneTime(0))
            .build()) {
      client.start();
      exitCode = new DriverLoop().serve(new CuratorFeatures(client)::prepare);
    }
    System.exit(exitCode);
  }

  private @Nullable Operation prepare(String feature, Cell cell) throws Exception {
    return switch (feature) {
      case "read-lock" ->
          besideHolders(
              cell, name -> hold(new InterProcessReadWriteLock(client, ROOT + "read").readLock()));
      case "semaphore" -> {
        var semaphore = new InterProcessSemaphoreV2(client, ROOT + "permits", cell.size() + 1);
        yield besideHolders(cell, name -> semaphore.acquire());
      }
      case "several-locks" -> {
        List<String> paths = cell.names().stream().map(name -> ROOT + name).toList();
        yield () -> hold(new InterProcessMultiLock(client, paths)).close();
      }
      default -> cell.locks(feature, name -> holdMutex(name).close(), this::holdMutex);
    };
  }

  private static Operation besideHolders(Cell cell, Cell.Holder holder) throws Exception {
    cell.holdAll(holder);
    return () -> holder.hold(Cell.NAME).close();
  }

  private AutoCloseable holdMutex(String name) throws Exception {
    return hold(new InterProcessMutex(client, ROOT + name));
  }

  private static AutoCloseable hold(InterProcessLock lock) throws Exception {
    lock.acquire();
    return lock::release;
  }
}
