package io.leasehold.client.internal.time;

import java.time.Instant;

/** Provides wall-clock time for display only; no decision depends on it. Any thread may read it. */
@FunctionalInterface
public interface TimeOfDay {
  /** Returns the time. */
  Instant now();
}
