package io.leasehold.jepsen.check;

/** Defines how long a client believes that it holds a lock. */
public enum Belief {
  /**
   * Until its lease's TTL, counted from when it sent the last acknowledged renewal, runs out on its
   * own clock.
   */
  UNTIL_DEADLINE,
  /** Until it releases the lock, however long ago it renewed. The negative control. */
  UNTIL_RELEASE
}
