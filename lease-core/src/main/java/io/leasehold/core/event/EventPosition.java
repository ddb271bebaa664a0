package io.leasehold.core.event;

import java.util.Comparator;

/**
 * Identifies a cluster event by its log position, which is the same on all members.
 *
 * @param index of the log entry that caused it
 * @param ordinal counts the events of that entry, from 1 on
 */
public record EventPosition(long index, int ordinal) implements Comparable<EventPosition> {
  /** Before all events. */
  public static final EventPosition START = new EventPosition(0, 0);

  private static final Comparator<EventPosition> ORDER =
      Comparator.comparingLong(EventPosition::index).thenComparingInt(EventPosition::ordinal);

  @Override
  public int compareTo(EventPosition other) {
    return ORDER.compare(this, other);
  }
}
