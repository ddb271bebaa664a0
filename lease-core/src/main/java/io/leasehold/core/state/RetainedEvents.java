package io.leasehold.core.state;

import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.MergedEvents;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.ByteArray;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Retains the latest events of each lock, election and service when the {@link EventLog} is
 * trimmed, so that mass expiry cannot erase their records.
 *
 * <p>They are merged into multi-entry records, which precede all other records. The result depends
 * only on the records (rule S10). Apply thread.
 */
final class RetainedEvents {
  /** At least 80,000 ends of locks. */
  static final long BYTES_MAX = 16 << 20;

  /**
   * The size to trim to once the limit is exceeded. Low enough that an event is seldom reread
   * before it is deleted, however many names there are.
   */
  private static final long BYTES_LEFT = 8 << 20;

  /** A record below this size is merged with the events that come next. */
  private static final long RECORD_BYTES = 256 << 10;

  private record Stored(long index, long bytes, long hash) {}

  private final StateStore store;
  private final ArrayDeque<Stored> records = new ArrayDeque<>();
  private long bytes;
  private long hash;

  RetainedEvents(StateStore store) {
    this.store = store;
  }

  void clear() {
    records.clear();
    bytes = 0;
    hash = 0;
  }

  long bytes() {
    return bytes;
  }

  long hash() {
    return hash;
  }

  /** Accounts for a stored record that follows all others. */
  void count(long index, ByteArray record) {
    records.addLast(counted(index, record));
  }

  private Stored counted(long index, ByteArray record) {
    return counted(new Stored(index, record.length(), RecordHash.of(index, record)));
  }

  private Stored counted(Stored stored) {
    bytes += stored.bytes();
    hash += stored.hash();
    return stored;
  }

  /** Deletes the events of the next range of entries, except the latest for each name. */
  void takeOver(long fromIndex, long beforeIndex) {
    long from = fromIndex;
    Stored last = records.peekLast();
    if (last != null && last.bytes() < RECORD_BYTES) {
      from = last.index();
      bytes -= last.bytes();
      hash -= last.hash();
      records.removeLast();
    }
    List<StoredEvents> entries = store.events(from, beforeIndex);
    LatestEventSelector names = new LatestEventSelector();
    ArrayDeque<Collection<TimedEvent>> selected = new ArrayDeque<>();
    for (int i = entries.size() - 1; i >= 0; i--) {
      selected.addFirst(names.select(read(entries.get(i))));
    }
    List<TimedEvent> kept = new ArrayList<>();
    selected.forEach(kept::addAll);
    store.deleteEvents(from, beforeIndex);
    if (!kept.isEmpty()) {
      records.addLast(written(from, kept));
    }
    if (bytes > BYTES_MAX) {
      reduce();
    }
  }

  /**
   * Keeps only the latest events per name across all records, and deletes the oldest if that frees
   * too little.
   */
  private void reduce() {
    List<Stored> all = List.copyOf(records);
    clear();
    LatestEventSelector names = new LatestEventSelector();
    for (int i = all.size() - 1; i >= 0; i--) {
      long index = all.get(i).index();
      if (bytes >= BYTES_LEFT) {
        store.deleteEvents(all.get(0).index(), index + 1);
        return;
      }
      List<TimedEvent> events = new ArrayList<>();
      store.events(index, index + 1).forEach(record -> events.addAll(read(record)));
      Collection<TimedEvent> selected = names.select(events);
      if (selected.isEmpty()) {
        store.deleteEvents(index, index + 1);
      } else if (selected.size() < events.size()) {
        records.addFirst(written(index, selected));
      } else {
        records.addFirst(counted(all.get(i)));
      }
    }
  }

  private Stored written(long index, Collection<TimedEvent> events) {
    ByteArray record = MergedEvents.write(events);
    store.putEvents(index, record);
    return counted(index, record);
  }

  private static List<TimedEvent> read(StoredEvents record) {
    List<TimedEvent> events = new ArrayList<>();
    EventReader.read(record.index(), record.record(), events::add);
    return events;
  }
}
