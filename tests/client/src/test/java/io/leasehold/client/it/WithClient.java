package io.leasehold.client.it;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.OnEachServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;

/** Gives each test of a suite its own client of the shared cluster. */
public abstract class WithClient extends OnEachServer {
  protected static final Duration SOON = Duration.ofSeconds(30);

  @AutoClose protected final LeaseClient client = LeaseClient.connect(cluster.endpoints());

  protected WithClient() {}

  /** Returns the keys that begin with a prefix. */
  protected final List<KeyEntry> entries(String prefix) {
    return client.keys().read(Read.of(KeyRange.prefix(Bytes.of(prefix)))).entries();
  }

  /** Waits until the queue of a lock or election has so many entries. */
  protected final void awaitQueue(String prefix, int size) {
    Conditions.await(size + " entries in " + prefix, SOON, () -> entries(prefix).size() == size);
  }
}
