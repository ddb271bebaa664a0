package io.leasehold.jepsen.cluster;

import java.time.Duration;

/** Manipulates the clocks that one member reads. */
public interface MemberClocks {
  /** Offsets the wall clock from true time by the given seconds, immediately; 0 resets it. */
  void move(long seconds);

  /** How often the member has read a wall clock that was off. */
  long readsMoved();

  /**
   * Sets the monotonic clock further back, permanently, as a machine suspend does. Call only while
   * the member is paused, or its clock would run backwards.
   */
  void holdBack(Duration longer);

  /** How often the member has read a monotonic clock that was held back. */
  long readsHeldBack();
}
