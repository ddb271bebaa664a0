package io.leasehold.cli.command;

import io.leasehold.cli.output.GoText;
import io.leasehold.cli.process.RawText;

/** Aborts a command with a one-line error message. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ExitCode code;

  public CommandException(ExitCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  static CommandException badArguments(String message) {
    return new CommandException(ExitCode.BAD_ARGUMENTS, message);
  }

  static CommandException failed(String message) {
    return new CommandException(ExitCode.FAILED, message);
  }

  public ExitCode code() {
    return code;
  }

  /** Returns a word that is to be a name or a text, or refuses it. */
  public static String requireUtf8(String word) {
    if (!RawText.isUtf8(word)) {
      throw badArguments(
          GoText.quoted(RawText.bytes(word))
              + " is not UTF-8; only keys, values and commands may be any bytes");
    }
    return word;
  }
}
