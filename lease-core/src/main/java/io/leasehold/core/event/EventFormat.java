package io.leasehold.core.event;

/**
 * Defines the tags of the binary format of cluster events, which {@link EventRecorder} writes and
 * {@link EventReader} reads. Records outlive the version that wrote them, so a tag never changes
 * its meaning.
 */
final class EventFormat {
  /** Starts each record, followed by the time of its entry. */
  static final int VERSION = 1;

  static final int LEASE_GRANTED = 1;
  static final int LEASES_ENDED = 2;
  static final int KEY_ATTACHED = 3;
  static final int KEY_DETACHED = 4;
  static final int LEADER_CHANGED = 5;
  static final int MEMBER_REGISTERED = 6;
  static final int MEMBER_LEFT = 7;
  static final int STATE_RESTORED = 8;

  /** Precedes the events of each entry in a merged record. */
  static final int ENTRY = 9;

  static final int HAND_OVER_ASKED = 10;

  /** Precedes each item of a list, and follows the last. */
  static final int NEXT = 1;

  static final int LAST = 0;

  private EventFormat() {}
}
