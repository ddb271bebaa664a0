package io.leasehold.client.internal.time;

import java.time.Instant;

/** Reads the machine's time of day, in milliseconds. */
public final class SystemTimeOfDay implements TimeOfDay {
  @Override
  public Instant now() {
    return Instant.ofEpochMilli(System.currentTimeMillis());
  }
}
