package io.leasehold.spring.boot;

import java.time.Duration;

/** Reports that a method did not run because its lock stayed busy for the whole wait. */
public final class LockBusyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LockBusyException(String lock, Duration wait) {
    super("the lock " + lock + " was busy for the whole maxWait of " + wait.toMillis() + " ms");
  }
}
