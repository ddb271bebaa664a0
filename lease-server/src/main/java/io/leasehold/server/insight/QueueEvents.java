package io.leasehold.server.insight;

import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives which client acquired or released a lock from a batch of key attachment events. One
 * thread.
 *
 * <p>Reads the current queues, undoes the events in reverse order, then replays them while tracking
 * the head of each queue.
 */
final class QueueEvents {

  /** An event's effect on the head of a queue: both null if none. */
  record Change(ByteArray name, @Nullable LeaseHold former, @Nullable LeaseHold now) {}

  private final KeyReadTransaction view;
  private final CurrentHolds present;
  private final Map<ByteArray, NavigableMap<Long, LeaseHold>> queues = new HashMap<>();

  /**
   * @param view the keys after the last of the events
   * @param events a batch, in order; the size of the {@link RecentEventBuffer} limits it
   */
  QueueEvents(KeyReadTransaction view, CurrentHolds present, List<TimedEvent> events) {
    this.view = view;
    this.present = present;
    for (int i = events.size() - 1; i >= 0; i--) {
      ClusterEvent event = events.get(i).event();
      for (LeaseHold held : ended(event)) {
        NavigableMap<Long, LeaseHold> queue = queueOf(held);
        if (queue != null) {
          queue.put(held.token(), held);
        }
      }
      LeaseHold taken = taken(event);
      NavigableMap<Long, LeaseHold> queue = taken == null ? null : queueOf(taken);
      if (taken != null && queue != null) {
        queue.remove(taken.token());
      }
    }
  }

  /** Returns the queue that a key belongs to; null if none. */
  private @Nullable NavigableMap<Long, LeaseHold> queueOf(LeaseHold held) {
    KeyRole role = CurrentHolds.roleOf(held);
    if (!role.isQueue() || held.token() == 0) {
      return null;
    }
    NavigableMap<Long, LeaseHold> known = queues.get(role.name());
    if (known == null) {
      NavigableMap<Long, LeaseHold> read = new TreeMap<>();
      present.ofName(view, role.name(), any -> true).forEach(one -> read.put(one.token(), one));
      queues.put(role.name(), read);
      return read;
    }
    return known;
  }

  /** Replays an event of the batch. Call in order. */
  List<Change> redo(ClusterEvent event) {
    List<Change> changes = new ArrayList<>();
    for (LeaseHold held : ended(event)) {
      NavigableMap<Long, LeaseHold> queue = queueOf(held);
      if (queue != null && !queue.isEmpty() && queue.firstKey() == held.token()) {
        queue.remove(held.token());
        LeaseHold next = queue.isEmpty() ? null : queue.firstEntry().getValue();
        changes.add(new Change(CurrentHolds.roleOf(held).name(), held, next));
      } else if (queue != null) {
        queue.remove(held.token());
      }
    }
    LeaseHold taken = taken(event);
    NavigableMap<Long, LeaseHold> queue = taken == null ? null : queueOf(taken);
    if (taken != null && queue != null) {
      queue.put(taken.token(), taken);
      if (queue.firstKey() == taken.token()) {
        changes.add(new Change(CurrentHolds.roleOf(taken).name(), null, taken));
      }
    }
    return changes;
  }

  private static List<LeaseHold> ended(ClusterEvent event) {
    List<LeaseHold> ended = new ArrayList<>();
    if (event instanceof ClusterEvent.LeaseEnded end) {
      for (Attachment key : end.keys()) {
        ended.add(new LeaseHold(end.leaseId(), end.holder(), key));
      }
    } else if (event instanceof ClusterEvent.KeyDetached lost) {
      ended.add(new LeaseHold(lost.leaseId(), lost.holder(), lost.key()));
    }
    return ended;
  }

  private static @Nullable LeaseHold taken(ClusterEvent event) {
    return event instanceof ClusterEvent.KeyAttached attached
        ? new LeaseHold(attached.leaseId(), attached.holder(), attached.key())
        : null;
  }
}
