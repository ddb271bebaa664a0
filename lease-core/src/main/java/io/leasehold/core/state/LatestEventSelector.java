package io.leasehold.core.state;

import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the events to retain when the event log is trimmed: the latest per lock, election,
 * service and kind of cluster change. Pass newer events first. One thread.
 *
 * <p>Skips the ends of leases without keys, which have no name, and waiters that left a queue
 * before its head, which never held the lock.
 */
final class LatestEventSelector {
  /** Events of one name that are selected. */
  static final int EVENTS_MAX = 20;

  /** Keyed by name, or by class for cluster events. */
  private final Map<Object, Tally> tallies = new HashMap<>();

  private static final class Tally {
    private int selected;

    /** The least fencing token among the holds that ended later. */
    private long leastToken = Long.MAX_VALUE;
  }

  /**
   * Returns the events that are among the latest for their names, in order.
   *
   * @param events in order, all older than those of previous calls
   */
  Collection<TimedEvent> select(List<TimedEvent> events) {
    ArrayDeque<TimedEvent> selected = new ArrayDeque<>();
    for (int i = events.size() - 1; i >= 0; i--) {
      if (isSelected(events.get(i).event())) {
        selected.addFirst(events.get(i));
      }
    }
    return selected;
  }

  private boolean isSelected(ClusterEvent event) {
    if (event instanceof ClusterEvent.LeaseEnded end) {
      boolean isSelected = false;
      for (Attachment key : end.keys()) {
        isSelected |= isSelected(end.leaseId(), key);
      }
      return isSelected;
    }
    if (event instanceof ClusterEvent.KeyDetached lost) {
      return isSelected(lost.leaseId(), lost.key());
    }
    return isOneOfTheLast(tallyOf(event.getClass()));
  }

  private boolean isSelected(long leaseId, Attachment key) {
    ByteArray path = key.key();
    int slash = lastSlash(path);
    Tally tally = tallyOf(slash <= 0 ? path : ByteArray.wrap(Arrays.copyOf(path.array(), slash)));
    long token = key.createRevision();
    if (token > tally.leastToken && isInQueue(path, slash, leaseId)) {
      return false;
    }
    if (token != 0) {
      tally.leastToken = Math.min(tally.leastToken, token);
    }
    return isOneOfTheLast(tally);
  }

  private Tally tallyOf(Object name) {
    return tallies.computeIfAbsent(name, any -> new Tally());
  }

  private static boolean isOneOfTheLast(Tally tally) {
    if (tally.selected == EVENTS_MAX) {
      return false;
    }
    tally.selected++;
    return true;
  }

  private static int lastSlash(ByteArray key) {
    int at = key.length() - 1;
    while (at >= 0 && key.array()[at] != '/') {
      at--;
    }
    return at;
  }

  /**
   * Returns whether a key is that of a lock or an election, which ends with the ID of its lease.
   */
  private static boolean isInQueue(ByteArray key, int slash, long leaseId) {
    byte[] id = ByteArray.utf8(Long.toHexString(leaseId)).array();
    return slash > 0 && Arrays.equals(key.array(), slash + 1, key.length(), id, 0, id.length);
  }
}
