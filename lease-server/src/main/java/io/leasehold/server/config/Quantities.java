package io.leasehold.server.config;

import io.leasehold.core.text.GoDuration;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the numbers, sizes and durations in option values, such as 512MB or 1m30s. */
final class Quantities {

  /** YAML and Helm write large numbers with a fraction or an exponent. */
  private static final Pattern DECIMAL =
      Pattern.compile("-?\\d{1,19}(\\.\\d{1,19})?([eE]\\+?\\d{1,2})?");

  private static final Pattern SIZE = Pattern.compile("(-?\\d{1,18})\\s*(?:([kmgt])i?)?b?");
  private static final String SIZE_UNITS = "kmgt";
  private static final int BITS_PER_UNIT = 10;

  /** Beyond every bound, and still far from an overflow. */
  private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(Long.MAX_VALUE / 2);

  private Quantities() {}

  /** Reads a whole number, which may have an exponent, or underscores between its digits. */
  static OptionalLong number(String text) {
    try {
      return OptionalLong.of(
          DECIMAL.matcher(text).matches()
              ? new BigDecimal(text).longValueExact()
              : Long.parseLong(text.replaceAll("(?<=\\d)_(?=\\d)", "")));
    } catch (NumberFormatException | ArithmeticException e) {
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

  /** Reads a time in milliseconds, rounded up, from Go's syntax: 500ms, 1.5s or 1m30s. */
  static OptionalLong millis(String text) {
    return GoDuration.millis(text).stream()
        .mapToLong(millis -> millis.min(MILLIS_MAX).setScale(0, RoundingMode.UP).longValue())
        .findFirst();
  }
}
