package io.leasehold.jepsen.report;

import java.util.Locale;

/** Formats numbers with their units, for the report of a fault run. Public for the templates. */
public final class ReadableNumbers {
  private ReadableNumbers() {}

  /** A time of the run, in seconds since its start. */
  public static String time(long nanos) {
    return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
  }

  /** How long something took. */
  public static String length(double nanos) {
    double size = Math.abs(nanos);
    if (size >= 1e9) {
      return number(nanos / 1e9) + " s";
    } else if (size >= 1e6 || size == 0) {
      return number(nanos / 1e6) + " ms";
    }
    return size >= 1e3 ? number(nanos / 1e3) + " µs" : number(nanos) + " ns";
  }

  public static String millis(double millis) {
    return length(millis * 1e6);
  }

  /** Formats integers in full, other numbers to three significant digits. */
  public static String number(Number number) {
    double value = number.doubleValue();
    double size = Math.abs(value);
    String format =
        value == Math.rint(value) || size >= 100
            ? "%,.0f"
            : size >= 10 ? "%.1f" : size >= 0.01 ? "%.2f" : "%.2g";
    return String.format(Locale.ROOT, format, value);
  }

  /** {@code 1 lease}, {@code 2 leases}. */
  public static String count(long count, String one) {
    return number(count) + " " + (count == 1 ? one : one + "s");
  }
}
