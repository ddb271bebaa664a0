package io.leasehold.core.state;

import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.MergedEvents;
import io.leasehold.core.key.ByteArray;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Stores the log of ended leases, detached keys and cluster changes that operators query. When
 * there are too many events, trims the oldest to the latest few per lock, election or service.
 *
 * <p>Events are kept for a day, up to {@link #ALL_BYTES_MAX}, and for longer while they are few.
 * What is deleted depends on the records alone, so that members agree on it (rule S10). Apply
 * thread.
 */
final class EventLog {
  /** How long events are kept, unless there are too many. */
  static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

  /** Room for the end events of 300,000 locks, or of three million leases without keys. */
  static final long ALL_BYTES_MAX = 28 << 20;

  /** The hard limit on the size of events, even in a burst. */
  static final long BYTES_MAX = 32 << 20;

  /** Below this size, all events are kept, even those older than a day. */
  static final long OLD_BYTES_MAX = 8 << 20;

  /** Records are discarded in segments. A segment ends when it reaches this size. */
  private static final long SEGMENT_BYTES = 1 << 20;

  /** A segment also ends when it spans this much time. */
  private static final long SEGMENT_MILLIS = TimeUnit.MINUTES.toMillis(30);

  /** Consecutive records. */
  private static final class Segment {
    private final long firstIndex;
    private final long firstMillis;
    private long lastMillis;
    private long bytes;
    private long hash;

    Segment(long firstIndex, long firstMillis) {
      this.firstIndex = firstIndex;
      this.firstMillis = firstMillis;
    }

    boolean isFull(long millis) {
      return bytes >= SEGMENT_BYTES || Math.abs(millis - firstMillis) >= SEGMENT_MILLIS;
    }
  }

  private final StateStore store;
  private final RetainedEvents earlier;
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();

  /* Of the segments: */

  private long bytes;
  private long hash;
  private long lastIndex;

  EventLog(StateStore store) {
    this.store = store;
    this.earlier = new RetainedEvents(store);
  }

  /** Reloads the size of the stored events. */
  void reload() {
    earlier.clear();
    segments.clear();
    bytes = 0;
    hash = 0;
    lastIndex = 0;
    store.forEachEvents(
        (index, record) -> {
          if (MergedEvents.isMerged(record)) {
            earlier.count(index, record);
          } else {
            count(index, record);
          }
        });
  }

  /** Returns the hash of all records. */
  long hash() {
    return hash + earlier.hash();
  }

  /** Returns the last entry that has a record; 0 for none. */
  long lastIndex() {
    return lastIndex;
  }

  /** Stores the events of an entry, which must be later than all before. */
  void add(long index, ByteArray record) {
    store.putEvents(index, record);
    count(index, record);
    reduceOldest(EventReader.timeMillis(record));
  }

  private void count(long index, ByteArray record) {
    long millis = EventReader.timeMillis(record);
    Segment last = segments.peekLast();
    if (last == null || last.isFull(millis)) {
      last = new Segment(index, millis);
      segments.add(last);
    }
    long ofRecord = RecordHash.of(index, record);
    lastIndex = index;
    last.lastMillis = millis;
    last.bytes += record.length();
    last.hash += ofRecord;
    bytes += record.length();
    hash += ofRecord;
  }

  /**
   * Trims one segment per added record while there is room, so that no entry waits for many
   * segments.
   */
  private void reduceOldest(long nowMillis) {
    boolean isOld = nowMillis - segments.element().lastMillis > KEPT_MILLIS;
    if (segments.size() > 1 && bytes + earlier.bytes() > (isOld ? OLD_BYTES_MAX : ALL_BYTES_MAX)) {
      reduceOldest();
    }
    while (segments.size() > 1 && bytes + earlier.bytes() > BYTES_MAX) {
      reduceOldest();
    }
  }

  private void reduceOldest() {
    Segment oldest = segments.remove();
    bytes -= oldest.bytes;
    hash -= oldest.hash;
    earlier.takeOver(oldest.firstIndex, segments.element().firstIndex);
  }
}
