package io.leasehold.liquibase;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import liquibase.exception.LockException;
import liquibase.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * Records in the LOCKEDBY column which lease and database session hold the lock.
 *
 * @param text the whole value of the column
 * @param leaseId the lease ID in hexadecimal
 * @param session the name from {@link DatabaseSessions}; empty if unknown
 */
record RowMark(String text, String leaseId, String session) {
  private static final Pattern MARK = Pattern.compile("lease=([0-9a-f]+) session=(.*)");

  /** The length of the column. */
  private static final int LENGTH_MAX = 255;

  /** The text of the mark under which this thread changes the row now. */
  private static final ThreadLocal<@Nullable String> CURRENT = new ThreadLocal<>();

  /** Creates the mark of this process. The host comes first, as in Liquibase's format. */
  static RowMark of(String leaseId, String session) {
    String mark = "lease=" + leaseId + " session=" + session;
    if (mark.length() > LENGTH_MAX) {
      return of(leaseId, "");
    }
    String host = NetUtil.getLocalHostName() + " (" + NetUtil.getLocalHostAddress() + ") ";
    int left = LENGTH_MAX - mark.length();
    String text = (host.length() <= left ? host : host.substring(0, left)) + mark;
    return new RowMark(text, leaseId, session);
  }

  /** Parses a mark; empty if another lock service wrote the column. */
  static Optional<RowMark> parse(String lockedBy) {
    Matcher matcher = MARK.matcher(lockedBy);
    return matcher.find()
        ? Optional.of(new RowMark(lockedBy, matcher.group(1), matcher.group(2).strip()))
        : Optional.empty();
  }

  /** Changes the row as Liquibase's own lock service does. */
  @FunctionalInterface
  interface RowChange {
    boolean run() throws LockException;
  }

  /** Changes the row under this mark: locking writes the mark, and unlocking requires it. */
  @CanIgnoreReturnValue
  boolean apply(RowChange change) throws LockException {
    CURRENT.set(text);
    try {
      return change.run();
    } finally {
      CURRENT.remove();
    }
  }

  /** Returns the text of the mark under which this thread changes the row, if there is one. */
  static Optional<String> current() {
    return Optional.ofNullable(CURRENT.get());
  }
}
