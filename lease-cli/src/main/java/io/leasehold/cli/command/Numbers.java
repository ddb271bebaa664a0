package io.leasehold.cli.command;

import java.math.BigInteger;

/** Parses command-line numbers, and rejects invalid ones with Go's error messages. */
final class Numbers {
  private Numbers() {}

  /**
   * Parses a signed number.
   *
   * @throws IllegalArgumentException with Go's message if it is invalid
   */
  static long parse(String text, int radix) {
    return parse(text, radix, "ParseInt", BigInteger.valueOf(Long.MAX_VALUE));
  }

  /** Reads a number without a sign, as above. */
  static long parseUnsigned(String text, int radix) {
    return parse(
        text, radix, "ParseUint", BigInteger.ONE.shiftLeft(Long.SIZE).subtract(BigInteger.ONE));
  }

  private static long parse(String text, int radix, String function, BigInteger most) {
    String problem = "invalid syntax";
    try {
      BigInteger number = new BigInteger(text, radix);
      if (number.compareTo(most) <= 0 && (number.signum() >= 0 || number.bitLength() < Long.SIZE)) {
        return number.longValue();
      }
      problem = "value out of range";
    } catch (NumberFormatException e) {
      // Said below.
    }
    throw new IllegalArgumentException(
        "strconv." + function + ": parsing \"" + text + "\": " + problem);
  }
}
