package io.leasehold.client;

import java.time.Instant;

/**
 * Describes a run that is on record.
 *
 * @param time when it was recorded, by the clock of its runner
 * @param by the name or process ID of its runner, and its host
 */
public record RecordedRun(String name, Instant time, String by) {
  @Override
  public String toString() {
    return "run " + name + " was done by " + by + " at " + time;
  }
}
