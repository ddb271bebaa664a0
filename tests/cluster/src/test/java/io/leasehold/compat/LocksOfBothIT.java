package io.leasehold.compat;

import static io.leasehold.compat.JetcdIT.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.lock.LockResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Session;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.OnEachServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that jetcd and Leasehold's client exclude each other on locks of the same name. */
@Tag("tools")
final class LocksOfBothIT extends OnEachServer {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration TTL = Duration.ofSeconds(30);

  @AutoClose private final Client jetcd = JetcdIT.clientOf(cluster.members());
  @AutoClose private final LeaseClient client = LeaseClient.connect(cluster.endpoints());

  @Test
  void jetcdWaitsForALockOfTheLeaseholdClient() throws Exception {
    String name = "both/ours-first";
    Lock theirs = jetcd.getLockClient();
    long leaseId = jetcd.getLeaseClient().grant(TTL.toSeconds()).get().getID();
    try (Session session = client.openSession(TTL)) {
      DistributedLock ours = session.lock(name);
      assertThat(ours.tryLock(SOON)).isTrue();
      CompletableFuture<LockResponse> waiting = theirs.lock(bytes(name), leaseId);
      awaitQueue(name, 2);
      assertThat(waiting).isNotDone();

      ours.unlock();

      LockResponse held = waiting.get(SOON.toSeconds(), TimeUnit.SECONDS);
      assertThat(ours.tryLock()).isFalse();
      theirs.unlock(held.getKey()).get(SOON.toSeconds(), TimeUnit.SECONDS);
      assertThat(ours.tryLock(SOON)).isTrue();
      ours.unlock();
    }
  }

  @Test
  void leaseholdClientWaitsForALockOfJetcd() throws Exception {
    String name = "both/theirs-first";
    Lock theirs = jetcd.getLockClient();
    long leaseId = jetcd.getLeaseClient().grant(TTL.toSeconds()).get().getID();
    LockResponse held = theirs.lock(bytes(name), leaseId).get(SOON.toSeconds(), TimeUnit.SECONDS);
    try (Session session = client.openSession(TTL)) {
      DistributedLock ours = session.lock(name);
      assertThat(ours.tryLock()).isFalse();
      CompletableFuture<Long> waiting =
          CompletableFuture.supplyAsync(
              () -> {
                ours.lock();
                try {
                  return ours.fencingToken();
                } finally {
                  ours.unlock();
                }
              });
      awaitQueue(name, 2);
      assertThat(waiting).isNotDone();

      // The lease's end is what a holder that died leaves behind.
      jetcd.getLeaseClient().revoke(leaseId).get(SOON.toSeconds(), TimeUnit.SECONDS);

      assertThat(waiting.get(SOON.toSeconds(), TimeUnit.SECONDS))
          .isGreaterThan(held.getHeader().getRevision());
    }
  }

  private void awaitQueue(String name, int count) {
    Read line = Read.of(KeyRange.prefix(Bytes.of(name + "/")));
    Conditions.await(
        count + " entries in the queue",
        SOON,
        () -> client.keys().read(line).entries().size() == count);
  }
}
