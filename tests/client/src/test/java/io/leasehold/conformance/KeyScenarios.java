package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.cli.it.Operator;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseStatus;
import io.leasehold.client.Session;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.Conditions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the calls for keys and for listing locks, with the cluster and the clients of {@link
 * ConformanceIT}, whose nested class runs these tests.
 */
abstract class KeyScenarios {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final int RACES = 10;

  private final LeaseClient observer;
  private final String endpoints;

  /** One client of each language. */
  private final List<Adapter> clients;

  /** For the client with the same index, a client of another language. */
  private final List<Adapter> rivals;

  KeyScenarios(
      LeaseClient observer, String endpoints, List<Adapter> clients, List<Adapter> rivals) {
    this.observer = observer;
    this.endpoints = endpoints;
    this.clients = clients;
    this.rivals = rivals;
  }

  private void eachPair(BiConsumer<Adapter, Adapter> scenario) {
    Parallel.each(clients, client -> scenario.accept(client, rivals.get(clients.indexOf(client))));
  }

  private long leaseOf(String key) {
    return observer.keys().get(Bytes.of(key)).orElseThrow().leaseId();
  }

  /** Returns the leases that were granted with a TTL. Each test uses a TTL of its own. */
  private List<Long> leasesOf(Duration ttl) {
    return observer.leases().list().stream()
        .flatMap(id -> observer.leases().timeToLive(id, false).stream())
        .filter(lease -> lease.grantedTtl().equals(ttl))
        .map(LeaseStatus::id)
        .toList();
  }

  @Test
  void aKeyWithATtlOutlivesItsKilledProcessAndThenExpires() {
    Parallel.each(
        Language.all(),
        language -> {
          String key = language.name() + "-expiring";
          try (Adapter writer = new Adapter(language, "writer", endpoints, Map.of())) {
            writer.await("holder none", "");
            writer.run("put-for " + key + " here 3");
          }
          assertThat(observer.keys().get(key)).contains("here");
          assertThat(observer.leases().timeToLive(leaseOf(key), false))
              .map(LeaseStatus::grantedTtl)
              .contains(Duration.ofSeconds(3));
          Conditions.await("the end of " + key, SOON, () -> observer.keys().get(key).isEmpty());
        });
  }

  @Test
  void refreshingAKeyFromAllLanguagesAndLeasectlLeavesOneLease() {
    String key = "refreshed-größe";
    Parallel.each(
        clients,
        client -> IntStream.range(0, 5).forEach(i -> client.run("put-for " + key + " v 86400")));
    assertThat(leasesOf(Duration.ofDays(1))).containsExactly(leaseOf(key));

    assertThat(Operator.output(endpoints, "put", key, "w", "--ttl=1h")).isEqualTo("OK\n");
    assertThat(leasesOf(Duration.ofDays(1))).isEmpty();
    assertThat(observer.leases().timeToLive(leaseOf(key), false))
        .map(LeaseStatus::grantedTtl)
        .contains(Duration.ofHours(1));
  }

  @Test
  void oneOfTheClientsThatRaceForAMissingKeyWins() {
    List<Adapter> all = Stream.concat(clients.stream(), rivals.stream()).toList();
    for (int race = 0; race < RACES; race++) {
      String key = "race-" + race;
      String ttl = race % 2 == 0 ? "" : " 7200";
      Map<String, String> answers = new ConcurrentHashMap<>();
      Parallel.each(
          all,
          client ->
              answers.put(
                  client.name, client.ask("put-if-missing %s %s%s".formatted(key, client, ttl))));
      assertThat(answers.remove(observer.keys().get(key).orElseThrow())).isEqualTo("changed");
      assertThat(answers.values()).containsOnly("unchanged");
      assertThat(leaseOf(key) == 0).as("whether %s has no lease", key).isEqualTo(ttl.isEmpty());
    }
    assertThat(leasesOf(Duration.ofHours(2))).as("the losers leave no lease").hasSize(RACES / 2);
  }

  @Test
  void aStaleEntryChangesNothingEvenIfTheKeyWasCreatedAgain() {
    eachPair(
        (client, rival) -> {
          String key = client + "-stale";
          assertThat(client.ask("read " + key)).isEmpty();
          rival.run("put-for " + key + " 1 600");
          assertThat(client.ask("read " + key)).isEqualTo("1");
          assertThat(rival.ask("read " + key)).isEqualTo("1");
          assertThat(rival.ask("put-if-unchanged " + key + " 2")).isEqualTo("changed");
          assertThat(leaseOf(key)).isZero();
          assertStale(client, key);

          assertThat(client.ask("read " + key)).isEqualTo("2");
          assertThat(client.ask("delete-if-unchanged " + key)).isEqualTo("changed");
          assertStale(client, key);
          assertThat(rival.ask("put-if-missing " + key + " 2")).isEqualTo("changed");
          assertStale(client, key);
        });
  }

  private void assertStale(Adapter client, String key) {
    Optional<KeyEntry> before = observer.keys().get(Bytes.of(key));
    assertThat(client.ask("put-if-unchanged " + key + " stale")).isEqualTo("unchanged");
    assertThat(client.ask("delete-if-unchanged " + key)).isEqualTo("unchanged");
    assertThat(observer.keys().get(Bytes.of(key))).isEqualTo(before);
  }

  @Test
  void allClientsListLocksOfMixedKindsAlike() {
    Adapter a = clients.get(0);
    Adapter b = rivals.get(0);
    try (Session session = observer.openSession(TTL)) {
      Adapter c = clients.get(clients.size() - 1);
      assumeTrue(!c.equals(a), "needs a third client, in Python or Node");
      a.hold("lock", "listed/orders", TTL);
      b.acquire("lock", "listed/orders", TTL);
      ConformanceIT.awaitKeys(observer, "listed/orders", 2);
      c.hold("lock", "listed/orders/42", TTL);
      b.hold("read", "listed/report", TTL);
      a.hold("read", "listed/report", TTL);
      c.acquire("write", "listed/report", TTL);
      ConformanceIT.awaitKeys(observer, "listed/report", 3);
      c.hold("permit", "listed/pool", TTL);
      a.hold("permit", "listed/pool", TTL);
      b.acquire("permit", "listed/pool", TTL);
      ConformanceIT.awaitKeys(observer, "listed/pool", 3);
      b.hold("campaign", "listed/Chief", TTL);
      observer.keys().put("listed/orders/status", "open");
      observer.keys().put("listed/orders/7", "host", session.leaseId());

      String nested = "listed/orders/42 holders=%s waiters= permits=".formatted(c);
      String all =
          String.join(
              "; ",
              "listed/Chief holders=%s waiters= permits=".formatted(b),
              "listed/orders holders=%s waiters=%s permits=".formatted(a, b),
              nested,
              "listed/pool holders= waiters= permits=%s,%s,%s".formatted(c, a, b),
              "listed/report holders=%s,%s waiters=%s permits=".formatted(b, a, c));
      Parallel.each(
          clients,
          client -> {
            assertThat(client.ask("held listed/")).isEqualTo(all);
            assertThat(client.ask("held listed/orders/")).isEqualTo(nested);
            assertThat(client.ask("held listed/none")).isEmpty();
          });

      a.run("release listed/orders", "release listed/report", "release listed/pool");
      b.awaitHeld("listed/orders");
      b.awaitHeld("listed/pool");
      b.run(
          "release listed/orders",
          "release listed/report",
          "release listed/pool",
          "release listed/Chief");
      c.awaitHeld("listed/report");
      c.run("release listed/orders/42", "release listed/report", "release listed/pool");
    }
  }

  @Test
  void breakingALockPassesItOnButSparesAKeyInDoubt() {
    eachPair(
        (client, rival) -> {
          String lock = client + "-broken";
          assertThat(client.ask("break " + lock)).isEqualTo("free");
          long token = rival.hold("lock", lock, TTL);
          client.acquire("lock", lock, TTL);
          ConformanceIT.awaitKeys(observer, lock, 2);
          assertThat(client.ask("break " + lock)).isEqualTo("broken");
          rival.await("state " + lock, "lost .* signalled");
          assertThat(client.awaitHeld(lock)).isGreaterThan(token);
          rival.run("release " + lock);
          client.run("release " + lock);

          String inDoubt = lock + "/694d8e2f1a3b5c07";
          rival.run("put-for " + inDoubt + " host 60", "put-for " + inDoubt + " host 60");
          assertThat(client.ask("break " + lock)).as("beside a key with a TTL").isEqualTo("free");
          observer.keys().put(inDoubt, "host", observer.leases().grant(TTL).id());
          assertThat(client.ask("break " + lock)).startsWith("error").contains(inDoubt);
          assertThat(observer.keys().get(inDoubt)).isPresent();
        });
  }

  @Test
  void anUpdatedKeyKeepsItsLeaseAndReturnsWithItsNewValue() {
    eachPair(
        (client, rival) -> {
          String key = client + "-kept";
          client.run("keep " + key + " old 6");
          long lease = leaseOf(key);
          client.run("update " + key + " new");
          rival.await("get " + key, "new");
          assertThat(leaseOf(key)).isEqualTo(lease);
          assertThat(client.ask("put-for " + key + " other 60")).startsWith("error");

          assertThat(observer.keys().delete(key)).isTrue();
          assertThat(rival.await("get " + key, ".+")).isEqualTo("new");
        });
  }
}
