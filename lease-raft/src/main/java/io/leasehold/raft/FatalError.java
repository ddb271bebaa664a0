package io.leasehold.raft;

import io.leasehold.core.state.StateStoreException;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a member must stop, or cannot start.
 *
 * @param line one line for the operator: what failed, which file, what to do
 * @param cause the exception behind the error; null if there was none
 */
public record FatalError(Kind kind, String line, @Nullable Throwable cause) {
  /** Decides the exit code, and whether a stack trace is logged. */
  public enum Kind {
    /** A failure that the line explains, such as a full disk or a damaged file. */
    EXPECTED,
    /** A bug, or an error of the JVM. Only the stack trace explains it. */
    UNEXPECTED,
    /** The member was removed from its cluster, so a restart cannot help. */
    REMOVED
  }

  /** Returns an expected error that no exception caused. */
  public static FatalError of(String line) {
    return new FatalError(Kind.EXPECTED, line, null);
  }

  /**
   * Returns the error for a failed operation. Checked exceptions and failures of the storage are
   * expected.
   *
   * @param what the start of the line, such as "cannot apply log entry 7"
   */
  public static FatalError of(String what, Throwable cause) {
    boolean isUnchecked = cause instanceof RuntimeException || cause instanceof Error;
    return isUnchecked && !(cause instanceof StateStoreException)
        ? new FatalError(Kind.UNEXPECTED, what + ": " + cause, cause)
        : new FatalError(Kind.EXPECTED, what + ": " + Exceptions.message(cause), cause);
  }

  /** Returns the exception whose stack trace belongs in the log; null if the line is enough. */
  public @Nullable Throwable unexpectedCause() {
    return kind == Kind.UNEXPECTED ? cause : null;
  }
}
