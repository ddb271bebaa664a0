package io.leasehold.raft.time;

/** Reads the time of day, for timestamps that must be meaningful across members and restarts. */
@FunctionalInterface
public interface WallClock {
  /** Returns milliseconds since 1970. The value jumps when the system clock is set. */
  long millis();
}
