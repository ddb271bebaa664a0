package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.HeldLock;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyCache;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Registration;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.Session;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a service against one cluster, and again with some of its keys in a second cluster. */
@Timeout(120)
@Tag("cluster")
final class SeveralClustersTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  /** What the service does. It knows nothing of clusters. */
  private static void serve(LeaseClient client) throws Exception {
    try (Session session = client.openSession(TTL)) {
      for (String name : List.of("nightly", "orders/42")) {
        DistributedLock lock = session.lock(name);
        assertThat(lock.tryLock(TTL)).isTrue();
        assertThat(client.holder(name)).isPresent();
        assertThat(client.tryHold(name, Duration.ZERO, TTL)).isEmpty();
        assertThat(lock.release()).isTrue();
      }
      client.keys().put(Bytes.of("orders/instance"), Bytes.of("here"), session.leaseId());
      try (KeyCache cache = client.cache("orders/", entries -> {});
          Registration registration =
              client
                  .registry("orders/services/")
                  .register(new ServiceInstance("web", "1", "a"), TTL)) {
        assertThat(registration.isRegistered()).isTrue();
        assertThat(cache.get(Bytes.of("orders/instance")).map(KeyEntry::value))
            .contains(Bytes.of("here"));
      }
    }
    assertThat(client.keys().get(Bytes.of("orders/instance"))).isEmpty();
    try (Hold hold = client.tryHold("orders/7", TTL, TTL).orElseThrow()) {
      assertThat(hold.isHeld()).isTrue();
      assertThat(client.heldLocks("orders/"))
          .extracting(HeldLock::name)
          .containsExactly("orders/7");
      client.keys().put("orders/last", "7", Duration.ofHours(1));
      client.keys().put(Bytes.of("last"), Bytes.of("orders"));
    }
  }

  @Test
  void serviceCodeWorksUnchangedWhenKeysAreSplitAcrossClusters() throws Exception {
    try (LeaseholdCluster one = LeaseholdCluster.of(1).open();
        LeaseholdCluster other = LeaseholdCluster.of(1).open();
        LeaseClient first = LeaseClient.connect(one.connectString());
        LeaseClient second = LeaseClient.connect(other.connectString())) {
      serve(first);
      assertThat(first.keys().delete(KeyRange.prefix(Bytes.of("orders/")))).isEqualTo(1);

      try (LeaseClient both =
          LeaseClient.connect(one.connectString() + ",orders/=" + other.connectString())) {
        serve(both);
        assertThatThrownBy(() -> both.heldLocks("")).hasMessageContaining("several clusters");
        assertThat(both.cluster("orders/42").members()).isEqualTo(second.cluster().members());
      }
      assertThat(first.keys().get(Bytes.of("last"))).isPresent();
      assertThat(first.keys().get(Bytes.of("orders/last"))).isEmpty();
      assertThat(second.keys().get(Bytes.of("orders/last"))).isPresent();
      assertThat(second.keys().get(Bytes.of("last"))).isEmpty();
    }
  }
}
