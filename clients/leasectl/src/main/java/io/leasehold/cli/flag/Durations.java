package io.leasehold.cli.flag;

import io.leasehold.core.text.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;

/** Parses and formats durations in Go's syntax. */
public final class Durations {

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private Durations() {}

  /**
   * Reads a duration such as {@code 1m30s}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static Duration parse(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    return GoDuration.millis(text)
        .map(millis -> millis.movePointRight(6).toBigInteger())
        .filter(nanos -> nanos.bitLength() < Long.SIZE)
        .map(nanos -> Duration.ofNanos(nanos.longValue()))
        .orElseThrow(() -> new IllegalArgumentException("invalid duration \"" + text + "\""));
  }

  /** Reads a number of seconds, days such as {@code 7d}, or else a duration as above. */
  public static Duration parseSeconds(String text) {
    if (text.matches("[0-9]{1,9}d")) {
      return Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)));
    }
    return !text.isEmpty() && text.chars().allMatch(Character::isDigit)
        ? Duration.ofSeconds(Long.parseLong(text))
        : parse(text);
  }

  /** Writes a duration as Go does: {@code 1.5ms}, {@code 1m30s}. */
  public static String text(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    if (nanos < NANOS_PER_MICRO) {
      return nanos + "ns";
    }
    if (nanos < NANOS_PER_MILLI) {
      return decimal(nanos, NANOS_PER_MICRO) + "µs";
    }
    if (nanos < NANOS_PER_SECOND) {
      return decimal(nanos, NANOS_PER_MILLI) + "ms";
    }
    long minutes = duration.toMinutes();
    String seconds = decimal(duration.minusMinutes(minutes).toNanos(), NANOS_PER_SECOND) + "s";
    if (minutes == 0) {
      return seconds;
    }
    String least = minutes % 60 + "m" + seconds;
    return minutes < 60 ? least : minutes / 60 + "h" + least;
  }

  private static String decimal(long nanos, long unitNanos) {
    return BigDecimal.valueOf(nanos).divide(BigDecimal.valueOf(unitNanos)).toPlainString();
  }
}
