package io.leasehold.client.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Txn;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the routing of keys to clusters, without sending requests. */
@Timeout(60)
final class KeyClustersTest {
  private final Map<String, LockContext> cores = new HashMap<>();

  @AutoClose
  private KeyClusters clusters = start("", Set.of("orders/", "orders/archive/", "billing/"));

  private KeyClusters start(String namespace, Set<String> prefixes) {
    return KeyClusters.start(
        namespace,
        prefixes,
        prefix -> {
          ClientContext core =
              ClientContext.start(
                  new ClientContext.Settings(
                      "",
                      namespace,
                      List.of("127.0.0.1:1"),
                      null,
                      false,
                      null,
                      Duration.ofSeconds(1),
                      Duration.ofSeconds(1),
                      new DeadlineRule(0.01),
                      null,
                      false,
                      false,
                      false));
          cores.put(prefix, core.locks());
          return core;
        });
  }

  private static Bytes key(String text) {
    return Bytes.of(text);
  }

  @Test
  void keyIsRoutedByItsLongestPrefix() {
    assertThat(clusters.of(key("orders/7"))).isSameAs(cores.get("orders/"));
    assertThat(clusters.of(key("orders/archive/7"))).isSameAs(cores.get("orders/archive/"));
    assertThat(clusters.of(key("orders"))).isSameAs(clusters.main());
    assertThat(clusters.ofName("orders")).isSameAs(cores.get("orders/"));
    assertThat(clusters.ofName("nightly")).isSameAs(clusters.main()).isSameAs(cores.get(""));
    assertThat(clusters.main().clusterOf().apply(key("billing/1"))).isSameAs(cores.get("billing/"));
  }

  @Test
  void rangeMustLieWithinOneCluster() {
    assertThat(clusters.of(KeyRange.prefix(key("billing/1")))).isSameAs(cores.get("billing/"));
    assertThat(clusters.of(KeyRange.prefix(key("orders/archive/"))))
        .isSameAs(cores.get("orders/archive/"));
    assertThat(clusters.of(new KeyRange(key("a"), key("billing/")))).isSameAs(clusters.main());
    assertThat(clusters.of(KeyRange.prefix(key("x")))).isSameAs(clusters.main());
    for (KeyRange spread :
        List.of(
            KeyRange.prefix(Bytes.empty()),
            KeyRange.prefix(key("orders/")),
            KeyRange.prefix(key("b")),
            new KeyRange(key("billing/1"), key("c")))) {
      assertThatThrownBy(() -> clusters.of(spread))
          .as("%s", spread)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("several clusters");
    }
  }

  @Test
  void transactionMustLieWithinOneCluster() {
    Put order = new Put(key("orders/7"), key("v"), 0);
    assertThat(clusters.of(Txn.when(Condition.missing(key("orders/7"))).then(order)))
        .isSameAs(cores.get("orders/"));
    assertThat(clusters.of(Txn.when())).isSameAs(clusters.main());
    assertThatThrownBy(() -> clusters.of(Txn.when(Condition.missing(key("x"))).then(order)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void routingIncludesTheNamespace() {
    clusters.close();
    clusters = start("team/", Set.of("team/orders/", "orders/"));
    assertThat(clusters.of(key("orders/7"))).isSameAs(cores.get("team/orders/"));
    assertThat(clusters.of(KeyRange.prefix(key("orders/")))).isSameAs(cores.get("team/orders/"));
    assertThatThrownBy(() -> clusters.of(KeyRange.prefix(Bytes.empty())))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
