package io.leasehold.backup;

import java.io.IOException;

/** Reports a problem with a backup, in one line. */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1;

  BackupException(String message) {
    super(message);
  }

  BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
