package io.leasehold.jepsen.report;

import static io.leasehold.jepsen.report.Picture.seconds;

import io.leasehold.jepsen.report.Picture.Bar;
import io.leasehold.jepsen.report.Picture.Plot;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Builds the timeline page of a fault run's report, with bars for leader terms, client operations
 * and the operations that prove violations. Public for the templates.
 */
public final class Timeline {
  /** As many as a browser draws without delay. */
  public static final int OPS_MAX = 30_000;

  private static final int RELATED_MAX = 500;

  private final Trace trace;
  private final Proofs proofs;

  Timeline(Trace trace, Proofs proofs) {
    this.trace = trace;
    this.proofs = proofs;
  }

  /** Returns an entry's start time; 0 if it has none. */
  public static long beginNanos(Entry entry) {
    if (entry instanceof Op op) {
      return op.invokedNanos();
    }
    return entry instanceof FaultWindow fault ? fault.fromNanos() : Trace.lastNanos(entry);
  }

  Picture whole() {
    return picture(0, Math.max(1, trace.endNanos()), telling(trace.ops(), OPS_MAX));
  }

  /** Shows all operations on the leases, keys and locks that the proofs are about. */
  Picture related() {
    List<Op> proving =
        proofs.lines().stream().filter(Op.class::isInstance).map(Op.class::cast).toList();
    long from = proving.stream().mapToLong(Op::invokedNanos).min().orElse(0);
    long to = proving.stream().mapToLong(Timeline::endNanos).max().orElse(0);
    long length = Math.max(20_000_000, to - from);
    // How it came to that is shown too.
    long begin = Math.max(0, from - length / 3);
    long end = to + length / 20;
    List<Op> related =
        trace.ops().stream()
            .filter(op -> op.invokedNanos() <= end && op.returnedNanos() >= begin)
            .filter(proofs::isRelated)
            .toList();
    return picture(begin, end, telling(related, RELATED_MAX));
  }

  private Picture picture(long fromNanos, long toNanos, List<Op> ops) {
    List<Bar> bars = new ArrayList<>(Leaderships.ofLeaders(trace));
    ops.forEach(op -> bars.add(bar(op)));
    proofs.lines().stream().filter(line -> !(line instanceof Op)).map(this::bar).forEach(bars::add);
    return new Picture(seconds(fromNanos), seconds(toNanos), List.of(Plot.bars("", 14, bars)));
  }

  /**
   * Returns operations that failed or are in a proof, and the others, sampled if there are very
   * many.
   */
  List<Op> telling(List<Op> ops, int othersMax) {
    int step = ops.size() / othersMax + 1;
    return IntStream.range(0, ops.size())
        .filter(i -> i % step == 0 || !ops.get(i).isOk() || !proofs.marks(ops.get(i)).isEmpty())
        .mapToObj(ops::get)
        .toList();
  }

  private Bar bar(Op op) {
    List<String> marks = proofs.marks(op);
    String words =
        String.join("\n", Phrases.source(op), Phrases.request(op.request()), Phrases.outcome(op))
            + (op.revision() == 0 ? "" : "\nrevision " + op.revision())
            + (op.term() == 0 ? "" : ", term " + op.term());
    int rank = op.result() == Result.OK ? 0 : 1;
    return new Bar(
        "client " + op.process(),
        seconds(op.invokedNanos()),
        seconds(op.returnedNanos()),
        op.result().name().toLowerCase(Locale.ROOT),
        words,
        !marks.isEmpty() ? 3 : proofs.isRelated(op) ? 2 : rank,
        marks.isEmpty() ? null : String.join(", ", marks),
        marks.isEmpty() ? null : seconds(endNanos(op)));
  }

  private Bar bar(Entry line) {
    double at = seconds(beginNanos(line));
    String source = Phrases.source(line);
    String marks = String.join(", ", proofs.marks(line));
    return new Bar(source, at, at, "proof", source + "\n" + Phrases.entry(line), 3, marks, null);
  }

  /** Returns the lease deadline that the response guarantees, or else the response time. */
  private static long endNanos(Op op) {
    Answer answer = op.answer();
    long ttlSeconds =
        answer instanceof Answer.Granted granted
            ? granted.ttlSeconds()
            : answer instanceof Answer.Renewed renewed ? renewed.ttlSeconds() : 0;
    return Math.max(op.returnedNanos(), op.invokedNanos() + ttlSeconds * 1_000_000_000);
  }
}
