package io.leasehold.bolt;

import java.io.IOException;

/** Reports a problem with a bbolt file, in one line. */
public final class BoltException extends IOException {
  private static final long serialVersionUID = 1;

  BoltException(String message) {
    super(message);
  }
}
