package io.leasehold.client;

import java.time.Instant;

/**
 * Describes a completed run of a job.
 *
 * @param time when the run was recorded, by the clock of the host that ran it
 * @param by the client name or process ID, and the host, that ran the job
 */
public record RecordedRun(String name, Instant time, String by) {
  @Override
  public String toString() {
    return "run " + name + " was done by " + by + " at " + time;
  }
}
