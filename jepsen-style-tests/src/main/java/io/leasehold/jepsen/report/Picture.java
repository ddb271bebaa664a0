package io.leasehold.jepsen.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the data of one figure in the report of a fault run: stacked plots over the same time span.
 * Times are in seconds of the run; a kind is the name of a colour in the page's style.
 */
record Picture(double from, double to, List<Plot> plots) {

  /**
   * One plot: lines and dots of values, or bars in rows.
   *
   * @param height in pixels; of bars that of each row
   * @param unit of the values: {@code ms}, or empty for a number
   * @param range of the values on a logarithmic scale; empty for one from 0 to the largest
   */
  record Plot(
      String title,
      int height,
      String unit,
      List<Double> range,
      List<Line> lines,
      List<Dot> dots,
      List<Bar> bars) {

    static Plot bars(String title, int height, List<Bar> bars) {
      return new Plot(title, height, "", List.of(), List.of(), List.of(), bars);
    }
  }

  /** A line through the values of equal intervals of the run; null leaves a gap. */
  record Line(String name, String kind, List<@Nullable Double> values) {}

  record Dot(double at, double value, String kind, String words) {}

  /**
   * A time interval.
   *
   * @param lane the lane it is drawn in
   * @param words source, action and outcome, a line each
   * @param rank 3 is always drawn; otherwise the lowest are dropped first if there are too many
   * @param proof its number in a violation's proof; null if it is in none
   * @param until the lease deadline that it guarantees; null if it is in no proof
   */
  record Bar(
      String lane,
      double from,
      double to,
      String kind,
      String words,
      int rank,
      @Nullable String proof,
      @Nullable Double until) {}

  static double seconds(long nanos) {
    return nanos / 1e9;
  }
}
