package io.leasehold.jepsen.check;

/**
 * Selects when the lock checker assumes that a client stops considering itself the holder: at its
 * lease deadline, or only on release.
 */
public enum Belief {
  /**
   * Until its lease's TTL, counted from when it sent the last acknowledged renewal, runs out on its
   * own clock.
   */
  UNTIL_DEADLINE,
  /** Until it releases the lock, however long ago it renewed. The negative control. */
  UNTIL_RELEASE
}
