package io.leasehold.bench.report;

import java.util.List;
import java.util.Locale;

/**
 * Formats the measured cost of leases, keys and requests, and what a cluster can hold at that cost,
 * as Markdown. Cells without a measurement stay empty.
 */
public final class SizingTables {
  /** The scenarios from which the costs are taken, in the order of the rows. */
  public static final List<String> SCENARIOS =
      List.of(
          "cost-lease",
          "cost-key",
          "cost-watcher",
          "cost-connection",
          "renew-all",
          "renew-batch-all",
          "lock-64",
          "put-64");

  /** The heap's share of machine memory, and the target heap utilization. */
  private static final double HEAP_SHARE = 0.4;

  private static final double HEAP_USED_SHARE = 0.6;

  /** The remaining CPU is headroom for elections, snapshots and a member that is down. */
  private static final double CPU_USED_SHARE = 0.5;

  private static final int TTL_SECONDS = 60;
  private static final int RENEWALS_PER_TTL = 3;
  private static final double BYTES_IN_GIBIBYTE = 1L << 30;
  private static final double MICROS_IN_SECOND = 1e6;
  private static final double NANOS_IN_MICRO = 1e3;

  private final List<Measurement> measurements;
  private final StringBuilder text = new StringBuilder();

  /** A member's machine. */
  private record Machine(int cores, int gibibytes) {}

  private static final List<Machine> MACHINES =
      List.of(new Machine(2, 4), new Machine(8, 32), new Machine(16, 64), new Machine(32, 128));

  private SizingTables(List<Measurement> measurements) {
    this.measurements = measurements;
  }

  public static String of(List<Measurement> measurements) {
    SizingTables tables = new SizingTables(measurements);
    tables.costs();
    tables.text.append('\n');
    tables.capacities();
    return tables.text.toString();
  }

  private double value(String scenario, String figure) {
    return measurements.stream()
        .filter(measurement -> measurement.scenario().equals(scenario))
        .mapToDouble(measurement -> measurement.result().value(figure))
        .findFirst()
        .orElse(Double.NaN);
  }

  private double microsOfBatchedRenewal() {
    return value("renew-batch-all", "serverNanosEachRenewal") / NANOS_IN_MICRO;
  }

  private void costs() {
    row("each", "heap, bytes", "resident memory, bytes", "disk, bytes", "CPU of all members, µs");
    text.append("|---|---:|---:|---:|---:|\n");
    thing("lease, granted", "cost-lease");
    thing("key of 256 bytes, written", "cost-key");
    thing("watcher, created", "cost-watcher");
    thing("connection with a watcher, opened", "cost-connection");
    action("renewal", value("renew-all", "serverMicrosEach"));
    action("renewal in a batch", microsOfBatchedRenewal());
    action("lock, taken and released", value("lock-64", "serverMicrosEach"));
    action("put", value("put-64", "serverMicrosEach"));
  }

  private void thing(String name, String scenario) {
    row(
        name,
        number(value(scenario, "heapBytesEach")),
        number(value(scenario, "residentBytesEach")),
        number(value(scenario, "diskBytesEach")),
        number(value(scenario, "serverMicrosEach")));
  }

  private void action(String name, double micros) {
    row(name, "", "", "", number(micros));
  }

  private void capacities() {
    row(
        "three machines with",
        "leases that fit into the heap",
        "renewals a second",
        "leases of " + TTL_SECONDS + " s that these renew",
        "in batches");
    text.append("|---|---:|---:|---:|---:|\n");
    for (Machine machine : MACHINES) {
      double heapBytes = machine.gibibytes() * BYTES_IN_GIBIBYTE * HEAP_SHARE * HEAP_USED_SHARE;
      double microsPerSecond = 3 * machine.cores() * CPU_USED_SHARE * MICROS_IN_SECOND;
      double renewals = microsPerSecond / value("renew-all", "serverMicrosEach");
      double batched = microsPerSecond / microsOfBatchedRenewal();
      row(
          machine.cores() + " cores, " + machine.gibibytes() + " GiB each",
          rounded(heapBytes / value("cost-lease", "heapBytesEach")),
          rounded(renewals),
          rounded(renewals * TTL_SECONDS / RENEWALS_PER_TTL),
          rounded(batched * TTL_SECONDS / RENEWALS_PER_TTL));
    }
  }

  private void row(String... cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  private static String number(double value) {
    return Double.isFinite(value) ? Table.number(value) : "";
  }

  /** Rounds to two digits, since the estimates are no more precise. */
  private static String rounded(double value) {
    if (!Double.isFinite(value) || value < 1) {
      return "";
    }
    double unit = Math.pow(10, Math.max(0, Math.floor(Math.log10(value)) - 1));
    return String.format(Locale.ROOT, "%,.0f", Math.floor(value / unit) * unit);
  }
}
