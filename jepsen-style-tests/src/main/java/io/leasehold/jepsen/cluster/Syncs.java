package io.leasehold.jepsen.cluster;

import java.time.Duration;

/** Injects delays and errors into one member's disk syncs. */
public interface Syncs {
  /** Delays every sync of the member's data by the given time. */
  void delay(Duration length);

  /** Fails every sync of the member's data with an I/O error. */
  void refuse();

  /** Lets all go on as it should. */
  void heal();

  /** How many were delayed so far. */
  long delayed();

  /** How many were refused so far. */
  long refused();
}
