package io.leasehold.cli.command;

/** Parses command-line numbers. Stateless. */
final class Numbers {
  private static final int HEX = 16;

  private Numbers() {}

  /**
   * Parses a decimal number.
   *
   * @param what names the number in the error
   * @param code with which the command exits if the number is invalid
   */
  static long decimal(String text, String what, ExitCode code) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw invalid(
          what,
          text,
          text.matches("[-+]?\\d+") ? "the number is out of range" : "expected a whole number",
          code);
    }
  }

  /** Parses a lease ID, which is hexadecimal. */
  static long leaseId(String text) {
    try {
      return Long.parseLong(text, HEX);
    } catch (NumberFormatException e) {
      throw invalid(
          "lease ID",
          text,
          "expected a hexadecimal ID, as printed by lease list",
          ExitCode.BAD_ARGUMENTS);
    }
  }

  private static CommandException invalid(String what, String text, String problem, ExitCode code) {
    return new CommandException(code, "invalid " + what + " \"" + text + "\": " + problem);
  }
}
