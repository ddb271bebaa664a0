package io.leasehold.shedlock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Txn;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lock taken for an extended {@code lockAtLeastFor} that exceeds its lease, in case the
 * process dies. It queues a second key, whose lease lasts that long and is not renewed. Any thread.
 */
final class LeastTimeKey {
  private static final Logger LOG = LoggerFactory.getLogger(LeastTimeKey.class);

  private final LeaseClient client;
  private final String queue;

  /** The lease of the key; 0 if there is none. */
  @GuardedBy("this")
  private long leaseId;

  LeastTimeKey(LeaseClient client, Bytes holderKey) {
    this.client = client;
    this.queue = holderKey.text().substring(0, holderKey.text().lastIndexOf('/') + 1);
  }

  /** Keeps the lock taken for a time from now; zero removes the key. Never fails. */
  synchronized void replace(Duration least) {
    long former = leaseId;
    leaseId = 0;
    try {
      if (!least.isZero()) {
        leaseId = client.leases().grantFromReserve(least).id();
        Put put = new Put(Bytes.of(queue + Long.toHexString(leaseId)), Bytes.empty(), leaseId);
        var unused = client.keys().commit(Txn.when().then(put).repeatable());
      }
    } catch (LeaseholdException e) {
      LOG.warn("{} is free before lockAtLeastFor if this process dies: {}", queue, e.getMessage());
    }
    if (former != 0) {
      var unused = client.leases().revokeAsync(former);
    }
  }
}
