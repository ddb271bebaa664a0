package io.leasehold.core.event;

/**
 * Lists the reasons why a lease ends or a key is detached from it, as recorded in the event event
 * log.
 */
public enum EndCause {
  /** The lease was not renewed in time. */
  EXPIRED(1),
  /** A client revoked the lease. */
  REVOKED(2),
  /**
   * A client deleted the key while the lease stayed alive. This is how locks are released or
   * broken.
   */
  DELETED(3),
  /** A client wrote the key for another lease, or for none. */
  OVERWRITTEN(4),
  /** The cluster was restored from a backup that does not have the lease. */
  RESTORED(5);

  private final int code;

  EndCause(int code) {
    this.code = code;
  }

  /** Returns the number that stands for this on disk. */
  int code() {
    return code;
  }

  static EndCause of(int code) {
    for (EndCause cause : values()) {
      if (cause.code == code) {
        return cause;
      }
    }
    throw new IllegalArgumentException("an end of cause " + code);
  }
}
