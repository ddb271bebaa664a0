package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.SqlServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the work of Java, JPA, Python and Node hosts under faults: money that they move, and runs
 * of a schedule.
 */
@Tag("long")
@Timeout(1800)
final class BankIT {
  private static final int FAULTS = Integer.getInteger("faults", 8);
  private static final int RUNS = 200;
  private static final Duration PERIOD = Duration.ofMillis(300);
  private static final Duration SKEW = Duration.ofSeconds(2);

  @TempDir Path home;

  enum Protection {
    FENCE,
    NONE,
    TOKEN_IN_EACH_UPDATE
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheFenceLosesNoUpdate(Protection protection) throws Exception {
    try (SqlServer database = SqlServer.start(SqlServer.Kind.POSTGRESQL);
        FaultyHosts run = new FaultyHosts(home, languages(protection), Duration.ZERO)) {
      database.execute(
          """
          CREATE TABLE account AS SELECT id, 0 AS balance, 0::bigint AS fence FROM generate_series(0, 2) id;
          CREATE TABLE booking (account int, amount int, host text)""");
      // Hibernate takes long to start, and must not miss the faults.
      Parallel.each(run.hosts, host -> host.client.run("connect " + database.url()));
      AtomicInteger amounts = new AtomicInteger();
      Parallel.each(
          run.hosts,
          host -> {
            for (boolean isConnected = true; run.faults() < FAULTS; ) {
              if (!isConnected) {
                host.client.run("connect " + database.url());
              }
              isConnected = transfer(host, protection, amounts.incrementAndGet());
            }
          });
      String wrong =
          database.execute(
              "SELECT count(*) FROM account WHERE balance <> (SELECT sum(amount) FROM booking WHERE account = id)");
      System.out.printf(
          "bank, %s: %s transfers, %s wrong balances; %s%n",
          protection, database.execute("SELECT count(*) / 2 FROM booking"), wrong, run);
      assertThat(database.execute("SELECT count(DISTINCT host) FROM booking"))
          .isEqualTo(Integer.toString(run.hosts.size()));
      assertThat(wrong.equals("0"))
          .as("no update is lost")
          .isEqualTo(protection == Protection.FENCE);
    }
  }

  /** The controls have no JPA host, whose cache would lose updates even without a fault. */
  private static List<Adapter.Language> languages(Protection protection) {
    List<Adapter.Language> languages = new ArrayList<>(Adapter.Language.own());
    if (protection == Protection.FENCE) {
      languages.add(
          new Adapter.Language("jpa", "ADAPTER_USES_JPA=1 " + languages.get(0).command()));
    }
    return languages;
  }

  /**
   * Reads two balances, and then writes them without asking about the lock. Returns whether that is
   * committed.
   */
  private static boolean transfer(FaultyHosts.Host host, Protection protection, int amount) {
    long token = host.lock();
    Adapter client = host.client;
    boolean isFenced = protection == Protection.FENCE;
    String begun = client.ask(isFenced ? "begin " + FaultyHosts.LOCK : "sql BEGIN");
    if (!begun.equals("ok")) {
      System.out.println(client.name + ": " + begun);
      return host.finish("transfer " + amount, () -> false);
    }
    String commit = isFenced ? "end " + FaultyHosts.LOCK + " success" : "sql COMMIT";
    String rollback = isFenced ? "end " + FaultyHosts.LOCK + " failure" : "sql ROLLBACK";
    List<String> writes = new ArrayList<>();
    new TreeMap<>(Map.of(amount % 3, -amount, (amount + 1) % 3, amount))
        .forEach(
            (id, change) -> {
              String balance = client.ask("sql SELECT balance FROM account WHERE id = " + id);
              String guard =
                  protection == Protection.TOKEN_IN_EACH_UPDATE ? " AND fence <= " + token : "";
              writes.add(
                  "UPDATE account SET balance = %s + %s, fence = %s WHERE id = %s%s"
                      .formatted(balance, change, token, id, guard));
              writes.add(
                  "INSERT INTO booking VALUES (%s, %s, '%s')".formatted(id, change, client.name));
            });
    return host.finish(
        "transfer " + amount,
        () -> {
          boolean isWritten =
              writes.stream()
                  .allMatch(sql -> client.ask("sql " + sql + " RETURNING 1").equals("1"));
          return client.ask(isWritten ? commit : rollback).equals("ok") && isWritten;
        });
  }

  @Test
  void eachRunIsRecordedOnceAndNoneStartsAfterThat() {
    try (FaultyHosts run = new FaultyHosts(home, Adapter.Language.own(), SKEW);
        LeaseClient observer = LeaseClient.connect(run.cluster.endpoints())) {
      Bytes key = Bytes.of(FaultyHosts.LOCK + ".once/runs");
      Consumer<String> starts =
          name ->
              assertThat(observer.keys().get(key).orElseThrow().value().text())
                  .doesNotContain(name + "\t");
      long begun = System.nanoTime();
      Parallel.each(
          run.hosts,
          host -> {
            for (int i = 0; i < RUNS; i++) {
              Duration due = PERIOD.multipliedBy(i).plus(host.behind);
              Conditions.letPass(due.minusNanos(System.nanoTime() - begun));
              attempt(host, "run-" + i, starts);
            }
          });

      // Each line that the record has ever had.
      Set<String> lines = new HashSet<>();
      Operation.Read read = Operation.Read.of(KeyRange.of(key));
      for (List<KeyEntry> found = observer.keys().read(read).entries(); !found.isEmpty(); ) {
        KeyEntry version = found.get(0);
        assertThat(version.value().text().lines()).doesNotHaveDuplicates();
        version.value().text().lines().forEach(lines::add);
        found = observer.keys().read(read.atRevision(version.modRevision() - 1)).entries();
      }
      System.out.printf("once: %d runs, %d records; %s%n", RUNS, lines.size(), run);
      assertThat(lines.stream().map(line -> line.split("\t", -1)[0]))
          .hasSize(RUNS)
          .doesNotHaveDuplicates();
    }
  }

  /** Like cron, a host starts each run once. If that fails, only another host can do it. */
  private static void attempt(FaultyHosts.Host host, String name, Consumer<String> starts) {
    host.lock();
    if (host.client.ask("once " + FaultyHosts.LOCK + " " + name).equals("working")) {
      starts.accept(name);
      host.finish(
          name,
          () -> host.client.ask("finish " + FaultyHosts.LOCK + " success").equals("recorded"));
    } else {
      host.client.run("release " + FaultyHosts.LOCK);
    }
  }
}
