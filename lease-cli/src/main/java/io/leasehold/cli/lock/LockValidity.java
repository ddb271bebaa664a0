package io.leasehold.cli.lock;

import java.time.Duration;

/** Reports how long a command's lock remains valid. Any thread; polled repeatedly. */
public interface LockValidity {
  /**
   * Returns how long the lock is guaranteed to be held if no renewal succeeds; zero if it is lost.
   */
  Duration remaining();
}
