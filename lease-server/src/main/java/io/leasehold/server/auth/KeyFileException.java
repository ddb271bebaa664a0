package io.leasehold.server.auth;

import io.leasehold.tls.TlsException;
import java.nio.file.Path;

/** Reports a file that lacks the expected keys for JSON web tokens, and how to fix it. */
public final class KeyFileException extends Exception {
  private static final long serialVersionUID = 1;

  KeyFileException(Path file, String what) {
    super(file + ": " + what);
  }

  KeyFileException(TlsException cause) {
    super(cause.getMessage(), cause);
  }
}
