package io.leasehold.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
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

  /** Parses an entry's message, or else reports the backup as damaged and names the entry. */
  static <M> M parseOrThrow(Parser<M> parser, byte[] value, String what) throws BackupException {
    try {
      return parser.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new BackupException("the file is damaged: " + what + " cannot be read", e);
    }
  }
}
