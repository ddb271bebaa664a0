package io.leasehold.bench.wide;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.MemberDisks;
import io.leasehold.bench.measure.ThreadTimes;
import io.leasehold.bench.wide.Driver.Calls;
import io.leasehold.bench.wide.WideTable.Cost;
import io.leasehold.harness.Conditions;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;

/** Measures the cells of {@code bench wide} on one member, one at a time. Main thread only. */
public final class WideRun {
  private static final Duration WARM_UP = Duration.ofMillis(120);
  private static final Duration MEASUREMENT = Duration.ofMillis(250);

  /** A single lock is compared with the peers most closely, so both its phases are longer. */
  private static final int LOCK_TIME_FACTOR = 3;

  /** The drivers' leases at rest have a TTL of 6 seconds, so each is renewed once in this time. */
  private static final Duration REST = Duration.ofSeconds(2);

  private final WideOptions options;
  private final PrintStream out;
  private final BenchMember member;
  private final Drivers drivers;
  private final WideTable table = new WideTable();

  private WideRun(WideOptions options, BenchCluster cluster, PrintStream out) {
    this.options = options;
    this.out = out;
    this.member = cluster.member(0);
    this.drivers = new Drivers(cluster, options);
  }

  /** Measures the selected cells, and prints a line for each. */
  public static WideTable measure(WideOptions options, PrintStream out)
      throws InterruptedException {
    options.check();
    try (BenchCluster cluster =
        BenchCluster.start(
            options.target, 1, "1g", SecurityMode.OPEN, MemberDisks.SHARED, List.of())) {
      return new WideRun(options, cluster, out).measureAll();
    }
  }

  private WideTable measureAll() throws InterruptedException {
    List<Client> clients = new ArrayList<>();
    for (Client client : options.clients()) {
      drivers
          .lacks(client)
          .ifPresentOrElse(need -> table.leaveOut(client, need), () -> clients.add(client));
    }
    Seeds seeds = new Seeds(member);
    for (Input input : Input.values()) {
      List<Feature> features =
          options.features().stream().filter(feature -> feature.input() == input).toList();
      for (int size : features.isEmpty() ? List.<Integer>of() : sizes(input)) {
        seeds.write(input, size);
        for (Feature feature : features) {
          for (Client client : clients) {
            measureCell(feature, client, size);
          }
        }
      }
    }
    return table;
  }

  private List<Integer> sizes(Input input) {
    return options.isCheck || input == Input.NONE
        ? List.of(input.small())
        : List.of(input.small(), input.small() * Input.GROWTH);
  }

  private void measureCell(Feature feature, Client client, int size) throws InterruptedException {
    Input input = feature.input();
    boolean cannotGrow = input.isClientState() && client.kind() == Client.Kind.TOOL;
    if ((cannotGrow && size > input.small()) || table.hasEnded(feature, client)) {
      return;
    }
    String cell =
        String.format(Locale.ROOT, "%-18s %-9s %,7d", feature.label(), client.label(), size);
    Driver driver = drivers.of(client, feature);
    try {
      if (driver.begin(feature, size)) {
        Cost cost = measureWarm(driver, feature, size);
        driver.end();
        table.add(feature, client, cost);
        out.println(cell + "  " + cost.describe(feature, client));
      }
    } catch (CellException e) {
      table.end(feature, client, e.reason());
      out.println(cell + "  " + e.reason() + ": " + e.getMessage());
    }
  }

  /** A single call that outlasts both phases needs no warm-up, so it is not repeated. */
  private Cost measureWarm(Driver driver, Feature feature, int size) throws InterruptedException {
    if (options.isCheck) {
      return sample(driver, feature, size, Duration.ZERO);
    }
    long beginNanos = System.nanoTime();
    int factor = feature == Feature.LOCK ? LOCK_TIME_FACTOR : 1;
    Duration measurement = MEASUREMENT.multipliedBy(factor);
    Cost first = sample(driver, feature, size, WARM_UP.multipliedBy(factor));
    boolean isLong = System.nanoTime() - beginNanos > measurement.multipliedBy(4).toNanos();
    return isLong ? first : sample(driver, feature, size, measurement);
  }

  private Cost sample(Driver driver, Feature feature, int size, Duration time)
      throws InterruptedException {
    double requestsBefore = member.startedCalls();
    ThreadTimes memberBefore = ThreadTimes.of(member.pid());
    DoubleSupplier clientClock = driver.startCpuClock();
    Calls calls = feature.unit() == Feature.Unit.ITEM_SECOND ? rest() : driver.run(time);
    double clientSeconds = clientClock.getAsDouble();
    double memberSeconds = memberBefore.secondsSince();
    double requests = member.startedCalls() - requestsBefore;
    double units = (double) calls.count() * (feature.unit() == Feature.Unit.CALL ? 1 : size);
    return new Cost(
        clientSeconds / units, memberSeconds / units, requests / units, calls.total() / units);
  }

  /** Lets time pass, and counts each second as a call. */
  private static Calls rest() {
    Conditions.letPass(REST);
    return new Calls(REST.toSeconds(), 0);
  }
}
