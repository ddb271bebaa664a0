package io.leasehold.bench.run;

import io.leasehold.bench.clients.JavaLocks;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.run.TableSection.Row;
import io.leasehold.bench.scenario.PublishedScenarios;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.scenario.Scenarios;
import java.util.List;

/** Defines the tables of performance.md. The page itself has the text of their footnotes. */
final class PublishedTables {
  private static final String SHORT = "--warm-up 1 --seconds 2";

  private static final List<TableSection> BESIDE_ETCD =
      List.of(
          new TableSection(
              "Locks a second",
              SHORT,
              60,
              List.of(
                  rate("own lease, one client ¹", "acquire-1"),
                  rate("own lease, 256 in flight ¹", "acquire-256"),
                  rate("64 sessions on one lock ¹", "acquire-contended"),
                  rate("etcd's lock service, one client", "lock-1"),
                  rate("etcd's lock service, 64 locks", "lock-64"),
                  rate("etcd's lock service, 64 clients on one lock", "lock-contended"),
                  rate("etcd's recipe, 64 locks", "recipe-64"),
                  rate("etcd's recipe, 64 clients on one lock", "recipe-contended"),
                  row("Python, 256 in flight ¹ ²", PublishedScenarios.PYTHON, "perSecond"),
                  row("Node, 256 in flight ¹ ²", PublishedScenarios.NODE, "perSecond"))),
          new TableSection(
              "Locks a second in the first ten seconds",
              "--seconds 10",
              0,
              List.of(
                  row("own lease, 256 in flight ¹", PublishedScenarios.COLD, "perSecond"),
                  row("etcd's recipe, 64 locks", PublishedScenarios.RECIPE_COLD, "perSecond"))),
          new TableSection(
              "At 50 locks a second, on young members ³",
              "--warm-up 1 --seconds 3 --rate 50",
              20,
              List.of(
                  row("own lease, median, ms ¹", "acquire-1", "p50Millis"),
                  row("own lease, 99th percentile, ms ¹", "acquire-1", "p99Millis"),
                  row("etcd's recipe, median, ms", "recipe-64", "p50Millis"),
                  row("etcd's recipe, 99th percentile, ms", "recipe-64", "p99Millis"),
                  row("etcd's recipe, CPU time, µs", "recipe-64", "serverMicrosEach"))),
          new TableSection(
              "Command line, ms",
              "--warm-up 0",
              0,
              List.of(row("`get` ²", PublishedScenarios.COMMAND, "millis"))),
          new TableSection(
              "Requests a second",
              SHORT + " --leases 2000",
              60,
              List.of(
                  rate("renewals at the leader", "renew-leader"),
                  rate("renewals through a follower", "renew-follower"),
                  rate("puts, one at a time", "put-1"),
                  rate("puts, 64 in flight", "put-64"),
                  rate("linearizable reads", "range-linearizable"),
                  rate("puts with 1,000 watchers", "watch-fan-out-1000"),
                  rate("grants, one at a time", "grant-1"),
                  rate("grants, 256 in flight", "grant-256"))),
          new TableSection(
              "Requests a second over mutual TLS",
              SHORT + " --leases 2000 --tls",
              15,
              List.of(rate("renewals at the leader", "renew-leader"))),
          new TableSection(
              "Expiry of 3,000 leases in 3 s, ms",
              "--warm-up 0 --seconds 3 --leases 3000",
              0,
              List.of(row("delay, 99th percentile", "expiry-lateness", "lateness.p99Millis"))),
          // This scenario kills five leaders in one round.
          new TableSection(
              "After `kill -9` of the leader, ms",
              "--rounds 1 --warm-up 10",
              0,
              List.of(
                  gap("until renewals resume", "renewalGap"),
                  gap("until grants resume", "grantGap"))),
          new TableSection(
              "New members at rest",
              "--first-warm-up 20 --warm-up 2 --seconds 2",
              0,
              List.of(
                  row(
                      "CPU time of all three, ms a second",
                      PublishedScenarios.AT_REST,
                      "cpuMillisPerSecond"),
                  row(
                      "resident memory of the leader, MB",
                      PublishedScenarios.AT_REST,
                      "residentMegabytes"))));

  private static final TableSection BESIDE_CURATOR =
      new TableSection(
          "Each system's own Java client",
          "--heap 1g",
          60,
          List.of(
              javaRate(JavaLocks.FREE),
              javaRate(JavaLocks.CONTENDED),
              javaRate(JavaLocks.ONE_THREAD),
              javaRate(JavaLocks.AT_FOLLOWER),
              javaCpu(JavaLocks.FREE),
              javaCpu(JavaLocks.CONTENDED),
              javaCpu(JavaLocks.ONE_THREAD)));

  // The Java client comes first, since it waits until resumed members accept writes.
  private static final TableSection JOURNALLED =
      new TableSection(
          "One request at a time",
          "--journalled --warm-up 0 --seconds 2",
          60,
          List.of(
              JavaLocks.FREE.scenario(),
              Scenarios.named("acquire-256"),
              Scenarios.named("lock-64"),
              Scenarios.named("put-64")),
          List.of(
              javaRate(JavaLocks.ONE_THREAD),
              javaCpu(JavaLocks.ONE_THREAD),
              rate("locks a second: own lease ¹", "acquire-1"),
              rate("locks a second: etcd's lock service", "lock-1"),
              rate("puts a second", "put-1"),
              rate("grants a second", "grant-1")));

  static final List<PublishedTable> ALL =
      List.of(
          new PublishedTable(
              "etcd",
              List.of(TableColumn.LEASEHOLD, TableColumn.ETCD, TableColumn.FORMER),
              BESIDE_ETCD),
          new PublishedTable(
              "curator",
              List.of(TableColumn.LEASEHOLD, TableColumn.CURATOR, TableColumn.FORMER),
              List.of(BESIDE_CURATOR)),
          new PublishedTable("journalled", List.of(TableColumn.values()), List.of(JOURNALLED)));

  private PublishedTables() {}

  static PublishedTable named(String name) {
    for (PublishedTable table : ALL) {
      if (table.name().equals(name)) {
        return table;
      }
    }
    List<String> names = ALL.stream().map(PublishedTable::name).toList();
    throw new BenchException("no table " + name + "; choose from " + String.join(", ", names));
  }

  private static Row javaRate(JavaLocks locks) {
    Scenario scenario = locks.scenario();
    return row("locks a second: " + scenario.what(), scenario, "perSecond");
  }

  private static Row javaCpu(JavaLocks locks) {
    Scenario scenario = locks.scenario();
    return row(
        "members' CPU time for a lock, ms: " + scenario.what(), scenario, "serverMillisEach");
  }

  private static Row row(String label, Scenario scenario, String... figures) {
    return new Row(label, scenario, List.of(figures));
  }

  private static Row row(String label, String scenario, String figure) {
    return row(label, Scenarios.named(scenario), figure);
  }

  private static Row rate(String label, String scenario) {
    return row(label, scenario, "perSecond");
  }

  private static Row gap(String label, String gap) {
    return row(
        label,
        Scenarios.named("failover-kill"),
        gap + ".minMillis",
        gap + ".medianMillis",
        gap + ".maxMillis");
  }
}
