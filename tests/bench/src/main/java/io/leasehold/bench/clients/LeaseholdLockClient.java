package io.leasehold.bench.clients;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.List;

/** Takes locks with {@link DistributedLock}. */
final class LeaseholdLockClient implements LockClient {
  /** The same as Curator's default session timeout. */
  private static final Duration TTL = Duration.ofSeconds(60);

  private final LeaseClient client;

  LeaseholdLockClient(List<String> endpoints) {
    this.client =
        LeaseClient.builder(endpoints.toArray(String[]::new)).discoverMembers(false).build();
  }

  @Override
  public Mutex mutex(String name) {
    // Threads that shared a session would wait for each other in this process.
    DistributedLock lock = client.openSession(TTL).lock(name);
    return work -> {
      lock.lock();
      try {
        work.run();
      } finally {
        lock.unlock();
      }
    };
  }

  @Override
  public long queueLength(String name) {
    return client.keys().getPrefix(name + "/").size();
  }

  @Override
  public void close() {
    client.close();
  }
}
