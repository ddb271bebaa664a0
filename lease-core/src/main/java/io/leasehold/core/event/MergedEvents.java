package io.leasehold.core.event;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import java.util.Collection;

/**
 * Merges the lease, key and member events of several log entries into one event log record, which
 * {@link EventReader} can decode. Stateless.
 */
public final class MergedEvents {
  /** Offset of the first tag in a record, after the format version and the time. */
  private static final int FIRST_MARK_AT = 1 + Long.BYTES;

  private MergedEvents() {}

  /** Returns whether a record was written by this class. */
  public static boolean isMerged(ByteArray record) {
    return record.length() > FIRST_MARK_AT && record.array()[FIRST_MARK_AT] == EventFormat.ENTRY;
  }

  /**
   * Returns the record of some events.
   *
   * @param events in order, at least one, of the kinds that are stored
   */
  public static ByteArray write(Collection<TimedEvent> events) {
    EventWriter out = new EventWriter();
    EventPosition last = null;
    for (TimedEvent timed : events) {
      if (last == null) {
        out.putByte(EventFormat.VERSION);
        out.putLong(timed.timeMillis());
      }
      if (last == null || last.index() != timed.position().index()) {
        out.putByte(EventFormat.ENTRY);
        out.putLong(timed.position().index());
        out.putLong(timed.timeMillis());
      }
      last = timed.position();
      put(out, last.ordinal(), timed.event());
    }
    return out.toBytes();
  }

  private static void put(EventWriter out, int ordinal, ClusterEvent event) {
    if (event instanceof ClusterEvent.LeaseEnded end) {
      begin(out, EventFormat.LEASES_ENDED, ordinal);
      out.putByte(end.cause().code());
      out.putClient(end.by());
      out.putByte(EventFormat.NEXT);
      out.putLong(end.leaseId());
      out.putHolder(end.holder());
      for (Attachment key : end.keys()) {
        out.putByte(EventFormat.NEXT);
        out.putAttachment(key);
      }
      out.putByte(EventFormat.LAST);
      out.putByte(EventFormat.LAST);
    } else if (event instanceof ClusterEvent.KeyDetached lost) {
      begin(out, EventFormat.KEY_DETACHED, ordinal);
      out.putByte(lost.cause().code());
      out.putClient(lost.by());
      out.putLong(lost.leaseId());
      out.putHolder(lost.holder());
      out.putAttachment(lost.key());
    } else if (event instanceof ClusterEvent.HandOverAsked asked) {
      begin(out, EventFormat.HAND_OVER_ASKED, ordinal);
      out.putHandOver(asked);
    } else if (event instanceof ClusterEvent.LeaderChanged changed) {
      begin(out, EventFormat.LEADER_CHANGED, ordinal);
      out.putNumber(changed.term());
      out.putText(changed.leader());
    } else if (event instanceof ClusterEvent.MemberRegistered registered) {
      begin(out, EventFormat.MEMBER_REGISTERED, ordinal);
      out.putText(registered.member());
      out.putText(registered.peerUrl());
    } else if (event instanceof ClusterEvent.MemberLeft left) {
      begin(out, EventFormat.MEMBER_LEFT, ordinal);
      out.putText(left.member());
    } else if (event instanceof ClusterEvent.StateRestored) {
      begin(out, EventFormat.STATE_RESTORED, ordinal);
    } else {
      throw new IllegalArgumentException("not stored: " + event);
    }
  }

  private static void begin(EventWriter out, int mark, int ordinal) {
    out.putByte(mark);
    out.putNumber(ordinal);
  }
}
