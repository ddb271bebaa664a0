package io.leasehold.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Holds the values of one figure from several runs; there is at least one. */
public record Samples(List<Figure> figures) {
  private static final MathContext DIGITS = new MathContext(2);

  public Samples {
    figures = List.copyOf(figures);
  }

  /** Returns whether even the best of these is worse than the worst of the others. */
  public boolean areWorseThan(Samples others) {
    return figures.get(0).better() == Figure.Better.HIGHER
        ? Collections.max(values()) < Collections.min(others.values())
        : Collections.min(values()) > Collections.max(others.values());
  }

  /** Returns the median and the range, with two digits. */
  @Override
  public String toString() {
    List<Double> values = values();
    return "%s (%s–%s)"
        .formatted(
            rounded(ResultComparison.median(values)),
            rounded(Collections.min(values)),
            rounded(Collections.max(values)));
  }

  private List<Double> values() {
    return figures.stream().map(Figure::value).toList();
  }

  private static String rounded(double value) {
    BigDecimal digits = BigDecimal.valueOf(value).round(DIGITS);
    return String.format(Locale.ROOT, "%,." + Math.max(0, digits.scale()) + "f", digits);
  }
}
