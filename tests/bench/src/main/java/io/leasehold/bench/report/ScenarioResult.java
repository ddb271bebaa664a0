package io.leasehold.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Latencies;
import io.leasehold.bench.measure.CpuUse;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the result of one scenario run.
 *
 * @param warmUpSeconds of unmeasured warm-up under the same load
 * @param seconds that were measured
 * @param errors how many operations failed, by gRPC status
 * @param firstError in words; empty when there was none
 */
public record ScenarioResult(
    String scenario,
    double warmUpSeconds,
    double seconds,
    List<Figure> figures,
    Map<String, Long> errors,
    String firstError,
    CpuUse cpu) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN).build();
  private static final MathContext DIGITS = new MathContext(5);
  private static final double MICROS_IN_SECOND = 1e6;

  public ScenarioResult {
    figures = List.copyOf(figures);
    errors = Map.copyOf(errors);
  }

  /** Creates the result of a load: throughput, latency and cost. */
  public static ScenarioResult of(
      String scenario, double warmUpSeconds, IntervalStats account, CpuUse cpu) {
    List<Figure> figures = new ArrayList<>();
    figures.add(Figure.higher("perSecond", account.perSecond()));
    figures.addAll(figures("", account.latencies()));
    account.series().forEach((name, values) -> figures.addAll(figures(name, values)));
    figures.add(Figure.fact("operations", account.operations()));
    if (account.operations() > 0) {
      figures.add(
          Figure.fact(
              "generatorMicrosEach",
              cpu.generatorSeconds() * MICROS_IN_SECOND / account.operations()));
    }
    if (!cpu.serverSeconds().isEmpty() && account.operations() > 0) {
      figures.add(
          Figure.lower(
              "serverMicrosEach", cpu.serversSeconds() * MICROS_IN_SECOND / account.operations()));
    }
    return of(scenario, warmUpSeconds, account.seconds(), figures, account, cpu);
  }

  /** Creates a result from figures that a load does not report itself. */
  public static ScenarioResult of(
      String scenario,
      double warmUpSeconds,
      double seconds,
      List<Figure> figures,
      IntervalStats account,
      CpuUse cpu) {
    return new ScenarioResult(
        scenario, warmUpSeconds, seconds, figures, errorsOf(account), account.firstError(), cpu);
  }

  private static Map<String, Long> errorsOf(IntervalStats account) {
    Map<String, Long> errors = new TreeMap<>();
    account.errors().forEach((code, count) -> errors.put(code.name(), count));
    return errors;
  }

  /** Returns the standard latency figures, with {@code what} as their name prefix. */
  public static List<Figure> figures(String what, Latencies latencies) {
    return List.of(
        Figure.lower(named(what, "meanMillis"), latencies.meanMillis()),
        Figure.lower(named(what, "p50Millis"), latencies.millis(50)),
        Figure.lower(named(what, "p99Millis"), latencies.millis(99)),
        Figure.lower(named(what, "p99.9Millis"), latencies.millis(99.9)),
        Figure.lower(named(what, "maxMillis"), latencies.maxMillis()));
  }

  private static String named(String what, String figure) {
    return what.isEmpty() ? figure : what + "." + figure;
  }

  /** Returns a figure's value; NaN if there is no such figure. */
  public double value(String name) {
    return figures.stream()
        .filter(figure -> figure.name().equals(name))
        .mapToDouble(Figure::value)
        .findFirst()
        .orElse(Double.NaN);
  }

  /** Returns a copy with additional figures, which come first. */
  public ScenarioResult with(Figure... further) {
    List<Figure> all = new ArrayList<>(List.of(further));
    all.addAll(figures);
    return new ScenarioResult(scenario, warmUpSeconds, seconds, all, errors, firstError, cpu);
  }

  /**
   * Returns a copy that divides the servers' CPU time for an operation into the JIT compiler's
   * part, what they spend without load, and the rest.
   *
   * @param idle measured without load, for {@code idleSeconds}
   */
  public ScenarioResult withIdleCost(CpuUse idle, double idleSeconds) {
    double microsEach = MICROS_IN_SECOND / value("operations");
    double idleCores = (idle.serversSeconds() - idle.compilerSeconds()) / idleSeconds;
    double workSeconds = cpu.serversSeconds() - cpu.compilerSeconds() - idleCores * seconds;
    return with(
        Figure.lower("workMicrosEach", workSeconds * microsEach),
        Figure.lower("idleMicrosEach", idleCores * seconds * microsEach),
        Figure.lower("compilerMicrosEach", cpu.compilerSeconds() * microsEach));
  }

  public long errorCount() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns it as one line of JSON.
   *
   * @param run what it was measured on, and when: fields that come first
   */
  public String json(Map<String, ?> run) {
    ObjectNode line = JSON.valueToTree(run);
    line.put("scenario", scenario)
        .put("warmUpSeconds", number(warmUpSeconds))
        .put("seconds", number(seconds));
    ObjectNode values = line.putObject("figures");
    figures.forEach(figure -> values.put(figure.name(), number(figure.value())));
    line.putPOJO("errors", new TreeMap<>(errors));
    if (!firstError.isEmpty()) {
      line.put("firstError", firstError);
    }
    line.put("generatorCpuSeconds", number(cpu.generatorSeconds()));
    ObjectNode servers = line.putObject("serverCpuSeconds");
    cpu.serverSeconds().forEach((name, spent) -> servers.put(name, number(spent)));
    line.put("foreignCpuShare", number(cpu.foreignShare()));
    try {
      return JSON.writeValueAsString(line);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Formats integers in full and other numbers to a few digits; null if not a number. */
  private static @Nullable BigDecimal number(double value) {
    if (!Double.isFinite(value)) {
      return null;
    }
    return value == Math.rint(value)
        ? BigDecimal.valueOf((long) value)
        : new BigDecimal(value, DIGITS);
  }
}
