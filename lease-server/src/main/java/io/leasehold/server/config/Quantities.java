package io.leasehold.server.config;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the numbers, sizes and durations in option values, such as 512MB or 1m30s. */
final class Quantities {
  private static final Pattern TIME_PART = Pattern.compile("(\\d{1,12})\\s*(ms|s|m|h)\\s*");
  private static final Pattern SIZE = Pattern.compile("(-?\\d{1,18})\\s*(?:([kmgt])i?)?b?");
  private static final String SIZE_UNITS = "kmgt";
  private static final int BITS_PER_UNIT = 10;

  /** Beyond every bound, and still far from an overflow when one more part is added. */
  private static final long MILLIS_MAX = Long.MAX_VALUE / 2;

  private Quantities() {}

  /** Reads a whole number, which may have underscores between its digits. */
  static OptionalLong number(String text) {
    try {
      return OptionalLong.of(Long.parseLong(text.replaceAll("(?<=\\d)_(?=\\d)", "")));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** Reads a size in bytes: 1048576, 512MB or 8 GiB, in units of 1024. */
  static OptionalLong bytes(String text) {
    OptionalLong plain = number(text);
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (plain.isPresent() || !size.matches()) {
      return plain;
    }
    String letter = size.group(2);
    int unit = letter == null ? 0 : SIZE_UNITS.indexOf(letter) + 1;
    try {
      return OptionalLong.of(
          Math.multiplyExact(Long.parseLong(size.group(1)), 1L << (unit * BITS_PER_UNIT)));
    } catch (ArithmeticException e) {
      return OptionalLong.empty();
    }
  }

  /** Reads a time in milliseconds, with its unit: 500ms, 5s or 1m30s. */
  static OptionalLong millis(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    Matcher part = TIME_PART.matcher(lower);
    long millis = 0;
    int end = 0;
    while (end < lower.length() && part.find(end) && part.start() == end) {
      long more = Long.parseLong(part.group(1)) * unitMillis(part.group(2));
      millis = Math.min(MILLIS_MAX, millis + more);
      end = part.end();
    }
    return end > 0 && end == lower.length() ? OptionalLong.of(millis) : OptionalLong.empty();
  }

  private static long unitMillis(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "s" -> 1000;
      case "m" -> 60_000;
      default -> 3_600_000;
    };
  }
}
