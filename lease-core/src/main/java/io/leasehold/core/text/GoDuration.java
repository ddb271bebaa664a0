package io.leasehold.core.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations in Go's syntax, such as 500ms, .5s or 1m30s, in any letter case and with spaces.
 */
public final class GoDuration {
  private static final Pattern TIME_PART =
      Pattern.compile("(\\d{1,18}(?:\\.\\d{0,18})?|\\.\\d{1,18})\\s*(ns|us|\u00b5s|ms|s|m|h)\\s*");

  private GoDuration() {}

  /** Returns the exact number of milliseconds; empty if the text is no duration. */
  public static Optional<BigDecimal> millis(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    Matcher part = TIME_PART.matcher(lower);
    BigDecimal millis = BigDecimal.ZERO;
    int end = 0;
    while (end < lower.length() && part.region(end, lower.length()).lookingAt()) {
      millis = millis.add(new BigDecimal(part.group(1)).multiply(unitMillis(part.group(2))));
      end = part.end();
    }
    return end > 0 && end == lower.length() ? Optional.of(millis) : Optional.empty();
  }

  private static BigDecimal unitMillis(String unit) {
    return new BigDecimal(
        switch (unit) {
          case "ns" -> "0.000001";
          case "ms" -> "1";
          case "s" -> "1000";
          case "m" -> "60000";
          case "h" -> "3600000";
          default -> "0.001";
        });
  }
}
