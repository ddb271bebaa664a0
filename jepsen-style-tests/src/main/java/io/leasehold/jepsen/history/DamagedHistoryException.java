package io.leasehold.jepsen.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;

/** Signals an unreadable history line, which makes the run impossible to check. */
public final class DamagedHistoryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long line;

  DamagedHistoryException(String file, long line, JsonProcessingException cause) {
    super(file + ", line " + line + ": " + cause.getOriginalMessage(), cause);
    this.line = line;
  }

  /** Counted from 1. */
  public long line() {
    return line;
  }
}
