package io.leasehold.cli.command;

import java.math.BigInteger;
import java.util.function.Function;

/** Parses command-line numbers, and rejects invalid ones with Go's error messages. */
final class Numbers {
  private Numbers() {}

  /**
   * Parses a signed number.
   *
   * @param failure creates the exception for an invalid number from Go's message
   */
  static long parse(String text, int radix, Function<String, CommandException> failure) {
    return parse(text, radix, "ParseInt", Long.SIZE - 1, failure);
  }

  /** Parses an unsigned number, as above. */
  static long parseUnsigned(String text, int radix, Function<String, CommandException> failure) {
    return parse(text, radix, "ParseUint", Long.SIZE, failure);
  }

  /** Returns a failure for invalid arguments, with Go's message in the place of {@code %s}. */
  static Function<String, CommandException> badArgument(String format) {
    return problem -> CommandException.badArguments(format.replace("%s", problem));
  }

  private static long parse(
      String text,
      int radix,
      String function,
      int bits,
      Function<String, CommandException> failure) {
    String problem = "invalid syntax";
    try {
      BigInteger number = new BigInteger(text, radix);
      if (number.bitLength() <= (number.signum() < 0 ? Long.SIZE - 1 : bits)) {
        return number.longValue();
      }
      problem = "value out of range";
    } catch (NumberFormatException e) {
      // Said below.
    }
    throw failure.apply("strconv." + function + ": parsing \"" + text + "\": " + problem);
  }
}
