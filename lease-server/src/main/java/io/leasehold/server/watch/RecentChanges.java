package io.leasehold.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the newest key changes in memory, for watchers that are almost up to date. There is no
 * gap between its revisions.
 *
 * <p>Bounded by bytes: new changes evict the oldest, whether the dispatcher has seen them or not;
 * it then finds a gap and makes all watchers replay from disk. The newest one stays whatever its
 * size. Any thread; each call holds the lock for a few writes, or for copying a bounded slice.
 */
final class RecentChanges {
  private static final int CAPACITY_INITIAL = 1024;

  private final long bytesMax;

  /** A ring; its length is a power of two. */
  @GuardedBy("this")
  private @Nullable RevisionEvents[] ring = new RevisionEvents[CAPACITY_INITIAL];

  @GuardedBy("this")
  private int head;

  @GuardedBy("this")
  private int size;

  @GuardedBy("this")
  private long bytes;

  /** The newest revision at the last call of {@link #evictOld}. */
  @GuardedBy("this")
  private long lastOld;

  /** The newest revision, in the ring or, when that is empty, before it. */
  private volatile long last;

  /**
   * @param revision the newest revision so far
   */
  RecentChanges(long bytesMax, long revision) {
    this.bytesMax = bytesMax;
    this.last = revision;
  }

  /** Appends the next change, unless {@link #restart} already covered it. */
  synchronized void append(long revision, List<KeyEvent> events) {
    if (revision <= last) {
      return;
    }
    if (revision != last + 1) {
      clear();
    }
    RevisionEvents change = RevisionEvents.of(revision, events);
    bytes += change.bytes();
    while (size > 0 && bytes > bytesMax) {
      evict();
    }
    if (size == ring.length) {
      grow();
    }
    ring[(head + size) & (ring.length - 1)] = change;
    size++;
    last = revision;
  }

  /** Discards everything up to a newer revision; the next change is the one after it. */
  synchronized void restart(long revision) {
    if (revision > last) {
      clear();
      last = revision;
    }
  }

  /** Evicts the changes that were already here at the previous call. */
  synchronized void evictOld() {
    if (last == lastOld) {
      clear();
    }
    while (first() <= lastOld) {
      evict();
    }
    lastOld = last;
  }

  /** Returns the newest revision. */
  long last() {
    return last;
  }

  /** Returns the oldest revision that is here; one more than the newest when none is. */
  synchronized long first() {
    return last - size + 1;
  }

  /**
   * Returns changes in order, or null when {@code from} was evicted.
   *
   * @param eventsMax where to stop: at the end of the change that reaches it
   */
  synchronized @Nullable List<RevisionEvents> slice(long from, long to, int eventsMax) {
    long first = last - size + 1;
    if (from < first) {
      return null;
    }
    List<RevisionEvents> slice = new ArrayList<>();
    long end = Math.min(to, last);
    int events = 0;
    for (long revision = from; revision <= end && events < eventsMax; revision++) {
      RevisionEvents change = ring[(int) (head + (revision - first)) & (ring.length - 1)];
      if (change != null) {
        slice.add(change);
        events += change.events().size();
      }
    }
    return slice;
  }

  @GuardedBy("this")
  private void evict() {
    RevisionEvents oldest = ring[head];
    if (oldest != null) {
      bytes -= oldest.bytes();
    }
    ring[head] = null;
    head = (head + 1) & (ring.length - 1);
    size--;
  }

  @GuardedBy("this")
  private void clear() {
    ring = new RevisionEvents[CAPACITY_INITIAL];
    head = 0;
    size = 0;
    bytes = 0;
  }

  @GuardedBy("this")
  private void grow() {
    @Nullable RevisionEvents[] larger = new RevisionEvents[ring.length * 2];
    for (int i = 0; i < size; i++) {
      larger[i] = ring[(head + i) & (ring.length - 1)];
    }
    ring = larger;
    head = 0;
  }
}
