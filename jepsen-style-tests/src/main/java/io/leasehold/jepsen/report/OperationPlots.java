package io.leasehold.jepsen.report;

import static io.leasehold.jepsen.report.Picture.seconds;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import io.leasehold.jepsen.report.Picture.Dot;
import io.leasehold.jepsen.report.Picture.Line;
import io.leasehold.jepsen.report.Picture.Plot;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plots the latency and the rate of operations, over equal intervals of the run. */
final class OperationPlots {
  private static final int PIECES_MAX = 150;
  private static final double PIECE_SECONDS_MIN = 0.1;

  private final List<Op> ops;
  private final int pieces;
  private final double pieceSeconds;

  OperationPlots(Trace trace) {
    ops = trace.ops();
    double end = seconds(Math.max(1, trace.endNanos()));
    pieces = (int) Math.max(1, Math.min(PIECES_MAX, end / PIECE_SECONDS_MIN));
    pieceSeconds = end / pieces;
  }

  private int piece(long nanos) {
    return Math.min(pieces - 1, (int) (seconds(nanos) / pieceSeconds));
  }

  /** Plots the latency of each kind of operation, the most frequent first, on the same scale. */
  List<Plot> latency() {
    double slowest = ops.stream().mapToDouble(OperationPlots::millis).max().orElse(0);
    double top = Math.pow(10, Math.ceil(Math.log10(Math.max(10, slowest))));
    return ops.stream().collect(groupingBy(op -> Phrases.kind(op.request()))).entrySet().stream()
        .sorted(Comparator.comparingInt(kind -> -kind.getValue().size()))
        .map(kind -> latency(kind.getKey(), kind.getValue(), List.of(0.1, top)))
        .toList();
  }

  private Plot latency(String kind, List<Op> some, List<Double> range) {
    Map<Integer, List<Op>> answered =
        fastestFirst(some, Result.OK).collect(groupingBy(op -> piece(op.invokedNanos())));
    Map<Integer, Dot> unknown =
        fastestFirst(some, Result.INFO)
            .collect(toMap(op -> piece(op.invokedNanos()), this::unknown, (fast, slow) -> slow));
    return new Plot(
        kind + " (" + ReadableNumbers.count(some.size(), "operation") + ")",
        96,
        "ms",
        range,
        List.of(
            line("the slowest", "slowest", piece -> quantile(answered.get(piece), 1)),
            line("99 of 100 within", "p99", piece -> quantile(answered.get(piece), 0.99)),
            line("half within", "p50", piece -> quantile(answered.get(piece), 0.5))),
        List.copyOf(unknown.values()),
        List.of());
  }

  private static Stream<Op> fastestFirst(List<Op> some, Result result) {
    return some.stream()
        .filter(op -> op.result() == result)
        .sorted(Comparator.comparingDouble(OperationPlots::millis));
  }

  private static double millis(Op op) {
    return (op.returnedNanos() - op.invokedNanos()) / 1e6;
  }

  private static @Nullable Double quantile(@Nullable List<Op> fastestFirst, double share) {
    return fastestFirst == null
        ? null
        : millis(fastestFirst.get((int) ((fastestFirst.size() - 1) * share)));
  }

  private Dot unknown(Op op) {
    return new Dot(seconds(op.invokedNanos()), millis(op), "info", "outcome unknown");
  }

  /** Plots how many operations of each result ended in a second. */
  List<Plot> rates() {
    return List.of(
        rates("ok per second", 150, List.of(), Result.OK),
        rates("refused and unknown per second", 90, List.of(), Result.FAIL, Result.INFO));
  }

  /** Plots the same in one figure, with the entries that prove violations. */
  Plot overview(Proofs proofs) {
    List<Dot> proving = new ArrayList<>();
    for (Entry line : proofs.lines()) {
      String words = "proves violation " + String.join(", ", proofs.marks(line));
      proving.add(new Dot(seconds(Timeline.beginNanos(line)), 0, "proof", words));
    }
    return rates("operations per second", 70, proving, Result.INFO, Result.FAIL, Result.OK);
  }

  private Plot rates(String title, int height, List<Dot> dots, Result... results) {
    List<Line> lines = new ArrayList<>();
    for (Result result : results) {
      Map<Integer, Long> counts =
          ops.stream()
              .filter(op -> op.result() == result)
              .collect(groupingBy(op -> piece(op.returnedNanos()), counting()));
      String name = result.name().toLowerCase(Locale.ROOT);
      lines.add(line(name, name, piece -> counts.getOrDefault(piece, 0L) / pieceSeconds));
    }
    return new Plot(title, height, "", List.of(), lines, dots, List.of());
  }

  private Line line(String name, String kind, IntFunction<@Nullable Double> value) {
    return new Line(name, kind, IntStream.range(0, pieces).mapToObj(value).toList());
  }
}
