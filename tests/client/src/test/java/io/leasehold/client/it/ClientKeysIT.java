package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.CompactedException;
import io.leasehold.client.Condition;
import io.leasehold.client.HeldLock;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.LeaseStatus;
import io.leasehold.client.LockHolder;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Registration;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.Watcher;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests keys, transactions and watches through the client. */
@Tag("tools")
final class ClientKeysIT extends WithClient {
  private static Bytes key(String text) {
    return Bytes.of(text);
  }

  private long put(String key, String value) {
    return client.keys().put(key(key), Bytes.of(value));
  }

  @Test
  void keysAreWrittenReadInOrderAndDeleted() {
    long first = put("k/b", "1");
    long second = put("k/a", "2");
    assertThat(second).isEqualTo(first + 1);
    KeyEntry entry = client.keys().get(key("k/b")).orElseThrow();
    assertThat(entry).isEqualTo(new KeyEntry(key("k/b"), Bytes.of("1"), first, first, 1, 0));
    Read all = Read.of(KeyRange.prefix(key("k/")));
    assertThat(client.keys().read(all).entries())
        .extracting(KeyEntry::key)
        .containsExactly(key("k/a"), key("k/b"));
    assertThat(client.keys().read(all.order(Order.NEWEST_FIRST).limit(1)).entries())
        .extracting(KeyEntry::key)
        .containsExactly(key("k/a"));
    assertThat(client.keys().read(all.createdBefore(second)).entries())
        .extracting(KeyEntry::key)
        .containsExactly(key("k/b"));
    assertThat(client.keys().delete(KeyRange.prefix(key("k/")))).isEqualTo(2);
    assertThat(client.keys().get(key("k/a"))).isEmpty();
    assertThat(client.keys().read(all.atRevision(second)).count()).isEqualTo(2);
  }

  @Test
  void aKeyWithATtlHasOneLeaseAndLocksAreListedWithinANamespace() throws Exception {
    Duration ttl = Duration.ofHours(1);
    try (LeaseClient team =
            LeaseClient.builder(cluster.endpoints()).namespace("ttl/").name("t").build();
        Hold hold = team.tryHold("job", SOON, SOON).orElseThrow()) {
      team.keys().put("job/status", "1", ttl);
      long first = entries("ttl/job/status").get(0).leaseId();
      // The hash in the lease's ID is that of the full key.
      client.keys().put("ttl/job/status", "2", ttl);
      long second = entries("ttl/job/status").get(0).leaseId();
      assertThat(client.leases().timeToLive(first, false)).isEmpty();
      assertThat(client.leases().timeToLive(second, false))
          .map(LeaseStatus::grantedTtl)
          .contains(ttl);

      LockHolder holder = team.holder("job").orElseThrow();
      assertThat(holder.key()).isEqualTo(hold.key());
      assertThat(team.heldLocks(""))
          .containsExactly(new HeldLock("job", List.of(holder), List.of(), List.of()));
    }
  }

  @Test
  void eachOfManyKeptKeysReturnsAfterItsDeletion() {
    int count = 300;
    List<Registration> all =
        IntStream.range(0, count)
            .mapToObj(i -> new ServiceInstance("many", Integer.toString(i), "v"))
            .map(instance -> client.registry().registerSoon(instance, SOON))
            .toList();
    awaitQueue("services/many/", count);
    all.get(0).close();
    assertThat(client.keys().delete(KeyRange.prefix("services/many/"))).isEqualTo(count - 1);
    awaitQueue("services/many/", count - 1);
  }

  @Test
  void transactionAppliesOneBranchAtomically() {
    Txn txn =
        Txn.when(Condition.missing(key("t/1")))
            .then(new Put(key("t/1"), Bytes.of("a"), 0), new Put(key("t/2"), Bytes.of("b"), 0))
            .otherwise(Read.of(KeyRange.of(key("t/1"))), new Delete(KeyRange.of(key("t/2"))));
    TxnResult done = client.keys().commit(txn);
    assertThat(done.succeeded()).isTrue();
    TxnResult again = client.keys().commit(txn);
    assertThat(again.succeeded()).isFalse();
    assertThat(again.found(0).entries().get(0).createRevision()).isEqualTo(done.revision());
    assertThat(client.keys().get(key("t/2"))).isEmpty();
    assertThatThrownBy(
            () ->
                client
                    .keys()
                    .commit(
                        Txn.when(Condition.valueIs(key("t/1"), Bytes.of("a")))
                            .then(new Put(key("t/3"), Bytes.of("c"), 4711))))
        .isInstanceOf(LeaseNotFoundException.class);
    assertThat(client.keys().get(key("t/3"))).isEmpty();
  }

  @Test
  void namespacedClientSeesOnlyItsOwnKeys() throws Exception {
    long unusedOther = put("other/a", "theirs");
    List<WatchEvent> heard = new CopyOnWriteArrayList<>();
    try (LeaseClient team =
        LeaseClient.builder(cluster.endpoints()).namespace("team/").name("t1").build()) {
      Watcher unused = team.watches().watch(KeyRange.prefix(Bytes.empty()), 0, heard::add);
      long written = team.keys().put(key("a"), Bytes.of("ours"));
      Read all = Read.of(KeyRange.prefix(Bytes.empty()));
      assertThat(team.keys().read(all).entries())
          .containsExactly(new KeyEntry(key("a"), Bytes.of("ours"), written, written, 1, 0));
      assertThat(client.keys().get(key("team/a"))).isPresent();
      Hold hold = team.tryHold("l", SOON, SOON).orElseThrow();
      assertThat(team.holder("l")).map(LockHolder::name).contains("t1");
      assertThat(client.holder("team/l")).map(LockHolder::name).contains("t1");
      hold.close();
      Conditions.await("the end of the lock is told", SOON, () -> heard.size() >= 3);
    }
  }

  @Test
  void newWatchReceivesAWriteMadeRightAfterItsCreation() {
    for (int i = 0; i < 40; i++) {
      String name = "now/" + i;
      List<WatchEvent> heard = new CopyOnWriteArrayList<>();
      try (Watcher watcher = client.watches().watch(KeyRange.of(key(name)), 0, heard::add)) {
        long unused = put(name, "x");
        Conditions.await(name + " is told by " + watcher, SOON, () -> !heard.isEmpty());
      }
    }
  }

  @Test
  void aWatchGoesOnWithoutAGapWhenItsMemberDies() {
    List<Long> seen = new CopyOnWriteArrayList<>();
    long first = put("w/0", "0");
    Watcher watcher =
        client
            .watches()
            .watch(
                KeyRange.prefix(key("w/")),
                first,
                event -> {
                  if (event instanceof Changed changed) {
                    changed.changes().forEach(change -> seen.add(change.entry().modRevision()));
                  }
                });
    try {
      for (MemberProcess member : cluster.members()) {
        member.kill();
        for (int i = 0; i < 20; i++) {
          putSurely("w/" + i);
        }
        member.start();
        cluster.awaitReady();
      }
      long last = putSurely("w/last");
      Conditions.await("the last change is told", SOON, () -> seen.contains(last));
    } finally {
      watcher.close();
    }
    List<KeyEntry> kept = entries("w/");
    assertThat(seen).isSorted().doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(62);
    assertThat(seen).containsAll(kept.stream().map(KeyEntry::modRevision).toList());
  }

  private long putSurely(String key) {
    return client
        .keys()
        .commit(Txn.when().then(new Put(key(key), Bytes.of("x"), 0)).repeatable())
        .revision();
  }

  @Test
  void watchOfACompactedRevisionReportsCompactionAndResumes() {
    long first = put("c/1", "1");
    long second = put("c/1", "2");
    long third = put("c/1", "3");
    cluster.member(0).compact(third);
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    Watcher watcher = client.watches().watch(KeyRange.of(key("c/1")), first, events::add);
    try {
      Conditions.await("the watch goes on", SOON, () -> events.size() >= 2);
      assertThat(events.get(0)).isEqualTo(new WatchEvent.Compacted(first, third));
      assertThat(events.get(1)).isInstanceOf(Changed.class);
    } finally {
      watcher.close();
    }
    assertThatThrownBy(
            () -> client.keys().read(Read.of(KeyRange.of(key("c/1"))).atRevision(second)))
        .isInstanceOf(CompactedException.class);
  }

  /** A client with one endpoint would connect again after a probe without a response. */
  @Test
  void theProbesOfIdleStreamsAreAnswered() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    TcpRelay.Filter toMember =
        new TcpRelay.Filter() {
          @Override
          public HostPort target() {
            return cluster.member(0).machine().client();
          }

          @Override
          public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
            return true;
          }
        };
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    long revision = put("idle", "");
    try (TcpRelay relay =
            new TcpRelay(
                new HostPort("127.0.0.1", 0),
                () -> {
                  connections.incrementAndGet();
                  return toMember;
                });
        LeaseClient idle =
            LeaseClient.builder("127.0.0.1:" + relay.port()).discoverMembers(false).build();
        Hold hold = idle.tryHold("idle", SOON, SOON).orElseThrow()) {
      for (long from : List.of(revision + 1000, 0L)) {
        Watcher unused = idle.watches().watch(KeyRange.of(key("idle")), from, events::add);
      }
      int before = connections.get();

      Conditions.letPass(Duration.ofSeconds(7));

      assertThat(connections).hasValue(before);
      assertThat(events).isEmpty();
      assertThat(hold.isHeld()).isTrue();
    }
  }

  @Test
  void textKeysAreWrittenListedAndDeleted() {
    client.keys().put("text/b", "März");
    client.keys().put("text/a", "");
    assertThat(client.keys().getPrefix("text/"))
        .containsExactly(Map.entry("text/a", ""), Map.entry("text/b", "März"));
    assertThat(client.keys().delete("text/b")).isTrue();
    assertThat(client.keys().delete("text/b")).isFalse();
    assertThat(client.keys().get("text/b")).isEmpty();
  }
}
