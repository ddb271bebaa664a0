package io.leasehold.bench.wide;

import java.util.Locale;

/** Signals that one cell has no figures. The run goes on. */
final class CellException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  enum Reason {
    /** The release lacks the call. */
    NO_CALL,
    FAILED,
    /** A step exceeded the time limit. */
    TOO_SLOW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  CellException(Reason reason, String detail) {
    super(detail);
    this.reason = reason;
  }

  Reason reason() {
    return reason;
  }
}
