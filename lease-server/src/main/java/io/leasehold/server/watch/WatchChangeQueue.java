package io.leasehold.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds applied key changes to the watch buffer, {@link RecentChanges}, in order, reading from disk
 * those that are not in memory. Later changes are queued meanwhile.
 *
 * <p>The read view is opened immediately, since compaction may discard that history before it is
 * read. The queue has the same bound as the recent changes. Overflow or a failed read leaves a gap,
 * and watchers continue from disk. Any thread; the lock is never held while reading.
 */
final class WatchChangeQueue {
  private static final Logger log = LoggerFactory.getLogger(WatchChangeQueue.class);

  /** Maximum open views; further changes leave a gap. */
  private static final int WAITING_TO_BE_READ_MAX = 256;

  private final RecentChanges recent;
  private final long bytesMax;
  private final HistoryReads reads;
  private final Executor readers;
  private final Runnable wake;

  /** The revisions queued behind {@link #reading}. */
  @GuardedBy("this")
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  private volatile long last;

  @GuardedBy("this")
  private long waitingBytes;

  @GuardedBy("this")
  private int waitingToBeRead;

  /** The revision being read; null for none. */
  @GuardedBy("this")
  private @Nullable Unread reading;

  /** A queued revision. */
  private sealed interface Waiting permits Known, Unread {}

  private record Known(RevisionEvents change) implements Waiting {}

  private record Unread(long revision, KeyReadTransaction view) implements Waiting {}

  /**
   * @param bytesMax limit on queued changes, and on changes read
   * @param readers may block
   * @param wake called when there are more recent changes
   */
  WatchChangeQueue(
      RecentChanges recent, long bytesMax, HistoryReads reads, Executor readers, Runnable wake) {
    this.recent = recent;
    this.last = recent.last();
    this.bytesMax = bytesMax;
    this.reads = reads;
    this.readers = readers;
    this.wake = wake;
  }

  /** Adds the changes of the next revision. */
  void add(long revision, List<KeyEvent> events) {
    synchronized (this) {
      last = Math.max(last, revision);
      if (reading == null) {
        recent.append(revision, events);
      } else {
        RevisionEvents change = RevisionEvents.of(revision, events);
        waiting.add(new Known(change));
        waitingBytes += change.bytes();
        if (waitingBytes > bytesMax) {
          skipTo(revision);
        }
      }
    }
    wake.run();
  }

  /** Adds the next committed revision, whose changes must be read from history. */
  void addFromHistory(long revision) {
    KeyReadTransaction view;
    try {
      view = reads.open();
    } catch (RuntimeException e) {
      log.debug("cannot read the changes of revision {}", revision, e);
      skipTo(revision);
      return;
    }
    synchronized (this) {
      last = Math.max(last, revision);
      Unread unread = new Unread(revision, view);
      if (reading == null) {
        startReading(unread);
      } else {
        waiting.add(unread);
        waitingToBeRead++;
        if (waitingToBeRead > WAITING_TO_BE_READ_MAX) {
          skipTo(revision);
        }
      }
    }
    wake.run();
  }

  /** Returns the newest revision that was queued. */
  long last() {
    return last;
  }

  /** Skips to a revision; watchers must read everything up to it from disk. */
  void skipTo(long revision) {
    synchronized (this) {
      last = Math.max(last, revision);
      reading = null; // its reader closes its view
      for (Waiting each : waiting) {
        if (each instanceof Unread unread) {
          unread.view().close();
        }
      }
      waiting.clear();
      waitingBytes = 0;
      waitingToBeRead = 0;
      recent.restart(revision);
    }
    wake.run();
  }

  @GuardedBy("this")
  private void startReading(Unread unread) {
    reading = unread;
    try {
      readers.execute(() -> read(unread));
    } catch (RejectedExecutionException e) {
      log.debug("the member stops and serves no watchers any more", e);
      reading = null;
      unread.view().close();
    }
  }

  private void read(Unread unread) {
    long revision = unread.revision();
    List<KeyEvent> events = new ArrayList<>();
    boolean isRead = false;
    try (KeyReadTransaction view = unread.view()) {
      Room room = new Room(bytesMax);
      view.forEachEvent(revision, revision, event -> events.add(event) && room.isLeftAfter(event));
      isRead = !events.isEmpty() && room.isLeft();
    } catch (RuntimeException | Error e) {
      // Either the state was replaced or closed, or watchers will hit the same error.
      log.warn("cannot read the changes of revision {}: {}", revision, e.toString());
    }
    synchronized (this) {
      if (unread.equals(reading)) { // else it was skipped
        reading = null;
        if (isRead) {
          recent.append(revision, events);
        } else {
          recent.restart(revision);
        }
        takeWaiting();
      }
    }
    wake.run();
  }

  @GuardedBy("this")
  private void takeWaiting() {
    while (reading == null && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      if (next instanceof Known known) {
        waitingBytes -= known.change().bytes();
        recent.append(known.change().revision(), known.change().events());
      } else if (next instanceof Unread unread) {
        waitingToBeRead--;
        startReading(unread);
      }
    }
  }

  /** Memory budget for events. Used by one thread. */
  private static final class Room {
    private long left;

    Room(long bytes) {
      this.left = bytes;
    }

    boolean isLeftAfter(KeyEvent event) {
      left -= RevisionEvents.bytesOf(event);
      return isLeft();
    }

    boolean isLeft() {
      return left >= 0;
    }
  }
}
