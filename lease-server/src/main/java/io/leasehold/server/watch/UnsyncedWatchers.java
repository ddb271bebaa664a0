package io.leasehold.server.watch;

import io.leasehold.core.key.KeyView;
import io.leasehold.server.watch.StreamWatcher.State;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events to watchers that are behind, in groups at about the same revision. Each group takes
 * one {@link WatchEventMatcher} at a time, so that none delays the others for long.
 *
 * <p>There are three kinds of scan. Watchers that need only recent changes are served from memory
 * on the dispatcher. Reader threads scan recent changes with previous values, and old changes, one
 * scan of each kind at a time. Confined to the dispatcher thread, except for reader tasks.
 */
final class UnsyncedWatchers {
  private static final Logger log = LoggerFactory.getLogger(UnsyncedWatchers.class);

  /** Watchers served by one scan. */
  private static final int GROUP_MAX = 512;

  /** Maximum revision spread in a group: watchers ahead wait for the others. */
  private static final long GROUP_REVISIONS_MAX = 4096;

  /** Maximum watchers scanned to form a group. */
  private static final int SCAN_MAX = 4096;

  /** Receives the results for watchers that were served. On the dispatcher thread. */
  interface Outcome {
    /** Everything wanted up to {@code throughRevision} is in the collector. */
    void served(WatcherEvents collector, long throughRevision);

    /** The watcher's next revision was compacted. */
    void compacted(StreamWatcher watcher, long compactedRevision);

    /** The storage failed. */
    void failed(StreamWatcher watcher);
  }

  private final RecentChanges recent;
  private final HistoryReads reads;
  private final Executor readers;
  private final Consumer<Runnable> dispatcher;
  private final Outcome outcome;
  private final Lane fromMemory = new Lane();
  private final Lane withPrevious = new Lane();
  private final Lane fromDisk = new Lane();

  /**
   * @param readers may block; two threads are enough
   * @param dispatcher runs tasks on the dispatcher thread
   */
  UnsyncedWatchers(
      RecentChanges recent,
      HistoryReads reads,
      Executor readers,
      Consumer<Runnable> dispatcher,
      Outcome outcome) {
    this.recent = recent;
    this.reads = reads;
    this.readers = readers;
    this.dispatcher = dispatcher;
    this.outcome = outcome;
  }

  /** Queues a watcher that is behind. */
  void add(StreamWatcher watcher) {
    watcher.state = State.QUEUED;
    if (watcher.nextRevision < recent.first()) {
      fromDisk.queue.add(watcher);
    } else if (watcher.spec.wantsPrevious()) {
      withPrevious.queue.add(watcher);
    } else {
      fromMemory.queue.add(watcher);
    }
  }

  /** Forgets a watcher that ends while it is queued. */
  void remove(StreamWatcher watcher) {
    fromMemory.queue.remove(watcher);
    withPrevious.queue.remove(watcher);
    fromDisk.queue.remove(watcher);
  }

  /**
   * Serves one group from memory and starts reader tasks.
   *
   * @param dispatchedRevision the revision to catch up to
   * @return whether there is more to do at once
   */
  boolean step(long dispatchedRevision) {
    List<StreamWatcher> group = fromMemory.group();
    if (!group.isEmpty()) {
      Job job = new Job(fromMemory, group, dispatchedRevision);
      if (job.takeRecent()) {
        job.scanRecent(null);
        job.finish();
      }
    }
    readRecent(dispatchedRevision);
    readHistory(dispatchedRevision);
    return !fromMemory.queue.isEmpty();
  }

  private void readRecent(long dispatchedRevision) {
    if (withPrevious.isBusy) {
      return;
    }
    List<StreamWatcher> group = withPrevious.group();
    if (!group.isEmpty()) {
      Job job = new Job(withPrevious, group, dispatchedRevision);
      if (job.takeRecent()) {
        job.start(() -> reads.read(job::scanRecent));
      }
    }
  }

  private void readHistory(long dispatchedRevision) {
    if (fromDisk.isBusy) {
      return;
    }
    List<StreamWatcher> group = fromDisk.group();
    if (!group.isEmpty()) {
      Job job = new Job(fromDisk, group, dispatchedRevision);
      job.start(() -> reads.read(job::scanHistory));
    }
  }

  /** Watchers that are served in the same way. */
  private static final class Lane {
    final Set<StreamWatcher> queue = new LinkedHashSet<>();
    boolean isBusy;

    /** The last read failed, which it does when a snapshot replaces the state under it. */
    boolean hasFailed;

    /** Takes the first watcher and others near it; those far from it go to the end. */
    List<StreamWatcher> group() {
      List<StreamWatcher> group = new ArrayList<>();
      List<StreamWatcher> far = new ArrayList<>();
      Iterator<StreamWatcher> waiting = queue.iterator();
      for (int i = 0; i < SCAN_MAX && waiting.hasNext() && group.size() < GROUP_MAX; i++) {
        StreamWatcher watcher = waiting.next();
        waiting.remove();
        boolean isNear =
            group.isEmpty()
                || Math.abs(watcher.nextRevision - group.get(0).nextRevision)
                    <= GROUP_REVISIONS_MAX;
        (isNear ? group : far).add(watcher);
      }
      queue.addAll(far);
      return group;
    }
  }

  /** One scan for one group. */
  private final class Job {
    private final Lane lane;
    private final List<WatcherEvents> collectors;
    private final RangeIndex<WatcherEvents> index = new RangeIndex<>();
    private final long firstRevision;
    private final long lastRevision;
    private List<RevisionEvents> changes = List.of();
    private long throughRevision;
    private long compactedRevision;
    private boolean isFailed;

    Job(Lane lane, List<StreamWatcher> group, long lastRevision) {
      this.lane = lane;
      this.collectors = new ArrayList<>(group.size());
      this.lastRevision = lastRevision;
      long first = Long.MAX_VALUE;
      for (StreamWatcher watcher : group) {
        first = Math.min(first, watcher.nextRevision);
        WatcherEvents collector = new WatcherEvents(watcher, watcher.nextRevision);
        collectors.add(collector);
        index.add(watcher.spec.range(), collector);
      }
      this.firstRevision = first;
    }

    /** Takes the required recent changes; requeues the group if they were evicted. */
    boolean takeRecent() {
      List<RevisionEvents> slice =
          recent.slice(firstRevision, lastRevision, WatchEventMatcher.EVENTS_MAX);
      if (slice == null) {
        collectors.forEach(collector -> add(collector.watcher));
        return false;
      }
      changes = slice;
      return true;
    }

    void start(Runnable read) {
      lane.isBusy = true;
      collectors.forEach(collector -> collector.watcher.state = State.READING);
      readers.execute(
          () -> {
            try {
              read.run();
            } catch (RuntimeException | Error e) {
              log.warn("cannot read history for watchers: {}", e.toString());
              isFailed = true;
            }
            dispatcher.accept(
                () -> {
                  lane.isBusy = false;
                  finish();
                });
          });
    }

    void scanRecent(@Nullable KeyView view) {
      WatchEventMatcher scan = new WatchEventMatcher(index, view);
      scan.over(changes);
      throughRevision = scan.throughRevision();
    }

    void scanHistory(KeyView view) {
      compactedRevision = view.compactedRevision();
      if (view.revision() < lastRevision) {
        throw new IllegalStateException(
            "the view is at revision " + view.revision() + ", changes came up to " + lastRevision);
      }
      long first = Math.max(firstRevision, compactedRevision);
      if (first <= lastRevision) {
        WatchEventMatcher scan = new WatchEventMatcher(index, view);
        scan.over(view, first, lastRevision);
        throughRevision = scan.throughRevision();
      }
    }

    void finish() {
      boolean isRepeated = isFailed && !lane.hasFailed;
      lane.hasFailed = isFailed;
      for (WatcherEvents collector : collectors) {
        StreamWatcher watcher = collector.watcher;
        if (watcher.state == State.GONE) {
          continue;
        }
        if (isRepeated) {
          add(watcher);
        } else if (isFailed) {
          outcome.failed(watcher);
        } else if (watcher.nextRevision < compactedRevision) {
          outcome.compacted(watcher, compactedRevision);
        } else if (collector.missedRevision() == 0) {
          outcome.served(collector, throughRevision);
        } else if (collector.bytes() <= WatchEventMatcher.PREVIOUS_BYTES_MAX) {
          add(watcher); // other watchers have used the memory of this scan
        } else {
          log.warn(
              "cancelled a watcher: the previous values of revision {} need more than a quarter of the heap",
              collector.missedRevision());
          // Clients recover from a compaction by reading the keys again.
          outcome.compacted(watcher, collector.missedRevision() + 1);
        }
      }
    }
  }
}
