package io.leasehold.client;

/**
 * Describes an alarm that needs an operator's attention.
 *
 * @param memberId the affected member
 */
public record ClusterAlarm(long memberId, Kind kind) {
  /** Lists the kinds of alarm. */
  public enum Kind {
    /** The member's storage is full: it rejects writes that add data. */
    NO_SPACE,

    /** The member's data differs from that of other members. */
    CORRUPT,

    /** An alarm that this version of the client does not recognise. */
    OTHER
  }
}
