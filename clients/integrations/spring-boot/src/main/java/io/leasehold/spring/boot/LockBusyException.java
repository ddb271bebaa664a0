package io.leasehold.spring.boot;

import java.time.Duration;

/** Reports that a method did not run because its lock was not acquired in time. */
public final class LockBusyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LockBusyException(String lock, Duration wait) {
    super("the lock " + lock + " could not be had within " + wait);
  }
}
