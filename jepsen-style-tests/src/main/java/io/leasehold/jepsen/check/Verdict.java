package io.leasehold.jepsen.check;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the result of checking one property on the trace of a fault run.
 *
 * @param reason why, in a sentence; empty if it is OK
 * @param violations the first of them; figure {@code violations} counts all
 * @param figures in the order in which a report shows them
 */
public record Verdict(
    Property property,
    Ruling ruling,
    String reason,
    List<Violation> violations,
    Map<String, Double> figures) {
  /** The figure for when the first violation was proven, in seconds since the run started. */
  public static final String FIRST_VIOLATION = "first violation, s";

  public Verdict {
    violations = List.copyOf(violations);
    figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
  }

  static Verdict notApplicable(Property property, String reason) {
    return new Verdict(property, Ruling.NOT_APPLICABLE, reason, List.of(), Map.of());
  }

  static Verdict unknown(Property property, String reason) {
    return new Verdict(property, Ruling.UNKNOWN, reason, List.of(), Map.of());
  }

  /** A figure, or 0 if there is none of this name. */
  public double figure(String name) {
    return figures.getOrDefault(name, 0.0);
  }

  /** Returns a copy with another ruling and reason, and the same violations and figures. */
  public Verdict overruled(Ruling other, String why) {
    return new Verdict(property, other, why, violations, figures);
  }
}
