package io.leasehold.jepsen.check;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Combines the verdicts of all checkers on a fault run.
 *
 * @param each one verdict per property
 * @param counters event counts, by the names of {@link Counters}
 * @param missing required events that did not occur, a sentence each
 */
public record Verdicts(List<Verdict> each, Map<String, Double> counters, List<String> missing) {
  public Verdicts {
    each = List.copyOf(each);
    counters = Collections.unmodifiableMap(new TreeMap<>(counters));
    missing = List.copyOf(missing);
  }

  /**
   * A violation takes precedence, then an invalid run (too few events), then an inconclusive check.
   */
  public Ruling ruling() {
    if (any(Ruling.VIOLATED)) {
      return Ruling.VIOLATED;
    }
    if (!missing.isEmpty()) {
      return Ruling.INVALID;
    }
    if (any(Ruling.UNKNOWN)) {
      return Ruling.UNKNOWN;
    }
    return any(Ruling.OK) ? Ruling.OK : Ruling.NOT_APPLICABLE;
  }

  /** Returns a copy with additional verdicts on data outside the trace. */
  public Verdicts with(Verdict... others) {
    return new Verdicts(
        Stream.concat(each.stream(), Stream.of(others)).toList(), counters, missing);
  }

  /**
   * The verdict on one property.
   *
   * @throws IllegalArgumentException if there is no such property
   */
  public Verdict of(Property property) {
    return each.stream()
        .filter(verdict -> verdict.property() == property)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no property " + property));
  }

  private boolean any(Ruling ruling) {
    return each.stream().anyMatch(verdict -> verdict.ruling() == ruling);
  }

  /** Returns a copy in which the verdicts that match are replaced. */
  public Verdicts replacing(Predicate<Verdict> which, UnaryOperator<Verdict> replacement) {
    return new Verdicts(
        each.stream().map(one -> which.test(one) ? replacement.apply(one) : one).toList(),
        counters,
        missing);
  }
}
