package io.leasehold.cli.flag;

/** Reports an invalid command line with a one-line message. */
public final class FlagException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public FlagException(String message) {
    super(message, null, false, false);
  }
}
