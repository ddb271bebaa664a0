package io.leasehold.server.insight.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EventPosition;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.lease.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Buffers recent lease, lock and member events in memory, so that event streams can resume after an
 * interruption. The apply thread adds, any thread reads.
 */
final class RecentEventBuffer {
  /** Some 50 000 events. */
  private static final int BYTES_MAX = 4 << 20;

  /** Object overhead per record. */
  private static final int RECORD_BYTES = 96;

  @GuardedBy("this")
  private final ArrayDeque<EntryEvents> entries = new ArrayDeque<>();

  @GuardedBy("this")
  private int bytes;

  /** The last entry whose events are not retained, if it had any. */
  @GuardedBy("this")
  private long forgottenIndex;

  private volatile long lastIndex;

  /**
   * Events after a position.
   *
   * @param start the position after the events that are missing, or the requested one
   * @param isMissing whether some were already discarded
   * @param overdue the leases among them that expired after a missed hand-over
   */
  record Behind(
      List<TimedEvent> events, boolean isMissing, EventPosition start, Set<Long> overdue) {}

  /**
   * @param appliedIndex index of the last entry whose events this journal does not receive
   */
  RecentEventBuffer(long appliedIndex) {
    startOver(appliedIndex);
  }

  /** Clears the journal: a snapshot has replaced the state, and its events were not delivered. */
  synchronized void startOver(long appliedIndex) {
    entries.clear();
    bytes = 0;
    forgottenIndex = appliedIndex;
    lastIndex = Math.max(lastIndex, appliedIndex);
  }

  synchronized void add(EntryEvents events) {
    entries.add(events);
    bytes += bytesOf(events);
    while (bytes > BYTES_MAX && entries.size() > 1) {
      EntryEvents oldest = entries.remove();
      bytes -= bytesOf(oldest);
      forgottenIndex = oldest.index();
    }
    lastIndex = events.index();
  }

  private static int bytesOf(EntryEvents events) {
    return RECORD_BYTES + events.kept().length() + events.passing().length();
  }

  /** Returns the last entry that had events. */
  long lastIndex() {
    return lastIndex;
  }

  /** Returns the events after a position and up to a revision of the keys, in order. */
  Behind behind(EventPosition position, long revision) {
    ArrayDeque<EntryEvents> wanted = new ArrayDeque<>();
    boolean isMissing;
    EventPosition start;
    synchronized (this) {
      isMissing = position.index() < forgottenIndex;
      start = isMissing ? new EventPosition(forgottenIndex, Integer.MAX_VALUE) : position;
      for (Iterator<EntryEvents> newest = entries.descendingIterator(); newest.hasNext(); ) {
        EntryEvents entry = newest.next();
        if (entry.index() < position.index()) {
          break;
        }
        if (entry.revision() <= revision) {
          wanted.addFirst(entry);
        }
      }
    }
    List<TimedEvent> events = new ArrayList<>();
    Set<Long> overdue = new HashSet<>();
    for (EntryEvents entry : wanted) {
      for (EntryEvents.EndedLeases ended : entry.ended()) {
        if (ended.cause() == EndCause.EXPIRED) {
          ended.leases().stream()
              .filter(Lease::areRenewalsStopped)
              .forEach(lease -> overdue.add(lease.id()));
        }
      }
      List<TimedEvent> ofEntry = new ArrayList<>();
      EventReader.read(entry.index(), entry.kept(), ofEntry::add);
      EventReader.read(entry.index(), entry.passing(), ofEntry::add);
      ofEntry.sort(Comparator.comparing(TimedEvent::position));
      for (TimedEvent event : ofEntry) {
        if (event.position().compareTo(position) > 0) {
          events.add(event);
        }
      }
    }
    return new Behind(events, isMissing, start, overdue);
  }
}
