package io.leasehold.server.insight.events;

import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.LockKey;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.insight.holders.CurrentKeys;
import io.leasehold.server.insight.holders.KeyRole;
import io.leasehold.server.insight.holders.LeasedKey;
import io.leasehold.server.insight.holders.WaitRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives which client acquired or released a lock from a batch of key attachment events. One
 * thread.
 *
 * <p>Reads the current queues, undoes the events in reverse order, then replays them while tracking
 * the head of each queue. Reports a change only if a plain lock or an election takes part.
 */
final class QueueEvents {

  /** An event's effect on the head of a queue: both null if none. */
  record Change(ByteArray name, @Nullable LeasedKey former, @Nullable LeasedKey now) {}

  private final KeyReadTransaction view;
  private final ReplicatedState state;
  private final CurrentKeys present;
  private final WaitRule rule;
  private final Map<ByteArray, NavigableMap<Long, LeasedKey>> queues = new HashMap<>();

  /** The current heads that wait for a key outside their queue. */
  private final Set<ByteArray> blocked = new HashSet<>();

  /**
   * @param view the keys after the last of the events
   * @param events a batch, in order; the size of the {@link RecentEventBuffer} limits it
   */
  QueueEvents(KeyReadTransaction view, ReplicatedState state, List<TimedEvent> events) {
    this.view = view;
    this.state = state;
    this.present = new CurrentKeys(state.leases());
    this.rule = WaitRule.of(state.clusterVersion());
    for (int i = events.size() - 1; i >= 0; i--) {
      ClusterEvent event = events.get(i).event();
      for (LeasedKey leased : ended(event)) {
        NavigableMap<Long, LeasedKey> queue = queueOf(leased);
        if (queue != null) {
          queue.put(leased.token(), leased);
        }
      }
      LeasedKey taken = taken(event);
      NavigableMap<Long, LeasedKey> queue = taken == null ? null : queueOf(taken);
      if (taken != null && queue != null) {
        queue.remove(taken.token());
      }
    }
  }

  /** Returns the queue that a key belongs to; null if none. */
  private @Nullable NavigableMap<Long, LeasedKey> queueOf(LeasedKey leased) {
    KeyRole role = leased.role();
    if (!competes(leased) || leased.token() == 0) {
      return null;
    }
    NavigableMap<Long, LeasedKey> known = queues.get(role.name());
    if (known == null) {
      NavigableMap<Long, LeasedKey> read = new TreeMap<>();
      List<LeasedKey> now = present.queueOf(view, role.name(), state);
      now.stream().filter(this::competes).forEach(one -> read.put(one.token(), one));
      if (!now.isEmpty() && now.get(0).isWaiting()) {
        blocked.add(now.get(0).key().key());
      }
      queues.put(role.name(), read);
      return read;
    }
    return known;
  }

  private boolean competes(LeasedKey leased) {
    return leased.role().isRival()
        && rule.competes(leased.role().rivalKind(), LockKey.Kind.EXCLUSIVE);
  }

  /**
   * Adds the change of a queue's head, in which readers, writers and permits count only as
   * successors.
   */
  private void add(List<Change> changes, @Nullable LeasedKey former, @Nullable LeasedKey head) {
    LeasedKey now = head == null || blocked.contains(head.key().key()) ? null : head;
    if (former != null && isExclusive(former)) {
      changes.add(new Change(former.role().name(), former, now));
    } else if (now != null && isExclusive(now)) {
      changes.add(new Change(now.role().name(), null, now));
    }
  }

  private static boolean isExclusive(LeasedKey leased) {
    return leased.role().mode() == LockKey.Kind.EXCLUSIVE;
  }

  /** Replays an event of the batch. Call in order. */
  List<Change> redo(ClusterEvent event) {
    List<Change> changes = new ArrayList<>();
    for (LeasedKey leased : ended(event)) {
      NavigableMap<Long, LeasedKey> queue = queueOf(leased);
      if (queue != null && !queue.isEmpty() && queue.firstKey() == leased.token()) {
        queue.remove(leased.token());
        LeasedKey next = queue.isEmpty() ? null : queue.firstEntry().getValue();
        add(changes, leased, next);
      } else if (queue != null) {
        queue.remove(leased.token());
      }
    }
    LeasedKey taken = taken(event);
    NavigableMap<Long, LeasedKey> queue = taken == null ? null : queueOf(taken);
    if (taken != null && queue != null) {
      queue.put(taken.token(), taken);
      if (queue.firstKey() == taken.token()) {
        add(changes, null, taken);
      }
    }
    return changes;
  }

  private static List<LeasedKey> ended(ClusterEvent event) {
    List<LeasedKey> ended = new ArrayList<>();
    if (event instanceof ClusterEvent.LeaseEnded end) {
      for (Attachment key : end.keys()) {
        ended.add(new LeasedKey(end.leaseId(), end.holder(), key));
      }
    } else if (event instanceof ClusterEvent.KeyDetached lost) {
      ended.add(new LeasedKey(lost.leaseId(), lost.holder(), lost.key()));
    }
    return ended;
  }

  private static @Nullable LeasedKey taken(ClusterEvent event) {
    return event instanceof ClusterEvent.KeyAttached attached
        ? new LeasedKey(attached.leaseId(), attached.holder(), attached.key())
        : null;
  }
}
