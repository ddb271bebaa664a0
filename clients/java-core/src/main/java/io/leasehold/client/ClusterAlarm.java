package io.leasehold.client;

/**
 * Describes an alarm that needs an operator's attention.
 *
 * @param memberId the affected member
 */
public record ClusterAlarm(long memberId, Kind kind) {
  /** What is the matter. */
  public enum Kind {
    /** The member's storage is full: it rejects writes that add data. */
    NO_SPACE,

    /** The member's data differs from that of other members. */
    CORRUPT,

    /** Something this client does not know of. */
    OTHER
  }
}
