package io.leasehold.server.watch;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.watch.StreamWatcher.State;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each watcher every event that it wants, once and in order of revisions.
 *
 * <p>The apply thread only leaves changes in {@link RecentChanges}, by way of the {@link
 * WatchChangeQueue}, and wakes the dispatcher if there are watchers. The dispatcher scans them for
 * all synced watchers at once, and lets {@link UnsyncedWatchers} bring the others up to the
 * revision dispatched last, at which they become synced: both happen on the dispatcher thread,
 * between scans, so no change falls between the two or is delivered twice.
 *
 * <p>What is held in memory: the recent changes ({@code recentBytesMax} and one change); for each
 * watcher its options and a revision, which {@link WatcherMemory} limits; for each stream what its
 * sink takes until it is not ready; and the messages of at most three scans. A watcher whose stream
 * is not ready falls behind at the first undelivered revision, and its collected events are
 * dropped.
 */
public final class WatchHub implements KeyListener {
  private static final Logger log = LoggerFactory.getLogger(WatchHub.class);

  /** Watchers of one stream that are served at a time: the rest would find it not ready. */
  static final int SERVED_PER_STREAM_MAX = 256;

  /** Maximum requests handled between two scans. */
  private static final int REQUESTS_PER_TURN_MAX = 1024;

  private final RecentChanges recent;
  private final WatchChangeQueue intake;
  private final LongSupplier appliedRevision;
  private final Executor dispatcher;
  private final UnsyncedWatchers catchUp;
  private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final AtomicLong compactedRevision = new AtomicLong();
  private final WatcherMemory memory =
      new WatcherMemory(
          MemoryPlan.CURRENT.watcherBytes(), MemoryPlan.CURRENT.watcherReserveBytes());

  /* Confined to the dispatcher thread; some are read by other threads for metrics. */

  private final Set<WatchSubscriber> subscribers = ConcurrentHashMap.newKeySet();
  private final WatchProgress progress = new WatchProgress();
  private final RangeIndex<WatcherEvents> synced = new RangeIndex<>();
  private final AtomicInteger watchers = new AtomicInteger();
  private final AtomicInteger syncedWatchers = new AtomicInteger();
  private final AtomicLong eventsSent = new AtomicLong();
  private volatile long dispatchedRevision;

  /**
   * @param recentBytesMax how much of recent changes to keep in memory
   * @param appliedRevision the revision as clients of this member see it; never less than that of a
   *     change queued
   * @param dispatcher runs one task at a time, in order
   * @param readers may block; two threads are enough
   */
  public WatchHub(
      long recentBytesMax,
      LongSupplier appliedRevision,
      HistoryReads reads,
      Executor dispatcher,
      Executor readers) {
    this.appliedRevision = appliedRevision;
    this.dispatcher = dispatcher;
    reads.read(
        view -> {
          dispatchedRevision = view.revision();
          compactedRevision.set(view.compactedRevision());
        });
    this.recent = new RecentChanges(recentBytesMax, dispatchedRevision);
    this.intake = new WatchChangeQueue(recent, recentBytesMax, reads, readers, this::wakeIfWatched);
    this.catchUp = new UnsyncedWatchers(recent, reads, readers, this::submit, new Served());
  }

  /* The apply thread's side. */

  /** Called after the changes have been committed. */
  @Override
  public void changed(long revision, List<KeyEvent> events) {
    intake.add(revision, events);
  }

  /** Called after they have been deleted and committed. */
  @Override
  public void deletedAttached(long revision, long leaseId) {
    if (watchers.get() == 0) {
      intake.skipTo(revision); // no watcher needs it now, and later ones can read it from disk
    } else {
      intake.addFromHistory(revision);
    }
  }

  @Override
  public void compacted(long revision) {
    compactedRevision.accumulateAndGet(revision, Math::max);
  }

  @Override
  public void skippedTo(long revision) {
    intake.skipTo(revision);
  }

  /**
   * Makes all watchers read from disk up to this revision. Does nothing if the revision was already
   * reported.
   */
  @Override
  public void reset(long revision) {
    intake.skipTo(revision);
  }

  /* Methods for any thread. */

  /** Begins a stream. */
  public WatchSubscriber open(WatchSink sink) {
    WatchSubscriber subscriber = new WatchSubscriber(this, sink);
    memory.streamOpened();
    submit(() -> subscribers.add(subscriber));
    return subscriber;
  }

  public WatcherMemory memory() {
    return memory;
  }

  /** Evicts the changes from before the previous call; watchers then read them from disk. */
  public void evictOldChanges() {
    recent.evictOld();
  }

  /** Returns whether a stream is open, with or without watchers. */
  public boolean hasStreams() {
    return !subscribers.isEmpty();
  }

  /** Returns how many watchers there are. */
  public int watchers() {
    return watchers.get();
  }

  /** Returns how many of them are behind. */
  public int slowWatchers() {
    return Math.max(0, watchers.get() - syncedWatchers.get());
  }

  /** Returns how many events were sent, counted for each watcher. */
  public long eventsSent() {
    return eventsSent.get();
  }

  /** Returns how many revisions were queued and not yet dispatched. */
  public long lag() {
    return watchers.get() == 0 ? 0 : Math.max(0, intake.last() - dispatchedRevision);
  }

  void submit(Runnable request) {
    requests.add(request);
    wake();
  }

  /** The turn that adds the first watcher scans the changes afterwards, so it misses none. */
  private void wakeIfWatched() {
    if (watchers.get() > 0) {
      wake();
    }
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      try {
        dispatcher.execute(this::turn);
      } catch (RejectedExecutionException e) {
        log.debug("the member stops and serves no watchers any more", e);
      }
    }
  }

  /* The dispatcher's side. */

  private void turn() {
    isWoken.set(false);
    try {
      if (watchers.get() == 0) {
        dispatchedRevision = Math.max(dispatchedRevision, recent.last());
      }
      boolean hasMore = answerRequests();
      hasMore |= dispatch();
      hasMore |= catchUp.step(dispatchedRevision);
      progress.answer(dispatchedRevision);
      if (hasMore) {
        wake();
      }
    } catch (RuntimeException | Error e) {
      log.error("cannot serve watchers; closing their streams", e);
      new ArrayList<>(subscribers).forEach(this::fail);
    }
  }

  private boolean answerRequests() {
    for (int i = 0; i < REQUESTS_PER_TURN_MAX; i++) {
      Runnable request = requests.poll();
      if (request == null) {
        return false;
      }
      request.run();
    }
    return true;
  }

  /** Scans new changes for all synced watchers. */
  private boolean dispatch() {
    long first = dispatchedRevision + 1;
    if (recent.last() < first) {
      return false;
    }
    List<RevisionEvents> changes =
        recent.slice(first, Long.MAX_VALUE, WatchEventMatcher.EVENTS_MAX);
    if (changes == null) {
      skipTo(recent.first() - 1);
      return true;
    }
    WatchEventMatcher scan = new WatchEventMatcher(synced, null);
    scan.over(changes);
    dispatchedRevision = scan.throughRevision();
    scan.touched().forEach(this::deliver);
    return recent.last() > dispatchedRevision;
  }

  private void deliver(WatcherEvents collector) {
    StreamWatcher watcher = collector.watcher;
    long missed = collector.missedRevision();
    if (missed > 0) {
      watcher.nextRevision = missed;
      fallBehind(watcher);
    } else if (!send(collector)) {
      fallBehind(watcher);
    }
    collector.clear();
  }

  /** There is a gap in what is in memory: synced watchers continue from disk. */
  private void skipTo(long revision) {
    long first = dispatchedRevision + 1;
    dispatchedRevision = revision;
    for (WatchSubscriber subscriber : subscribers) {
      for (StreamWatcher watcher : subscriber.watchers.values()) {
        if (watcher.state == State.SYNCED && watcher.nextRevision <= revision) {
          watcher.nextRevision = Math.max(watcher.nextRevision, first);
          fallBehind(watcher);
        }
      }
    }
  }

  /** Sends as much as the sink takes and returns whether that was all. */
  private boolean send(WatcherEvents collector) {
    StreamWatcher watcher = collector.watcher;
    WatchSink sink = watcher.subscriber.sink;
    for (WatcherEvents.Batch batch : collector.batches()) {
      if (!sink.isReady() || !sink.reserve(batch.bytes)) {
        watcher.nextRevision = batch.firstRevision;
        return false;
      }
      watcher.isQuiet = false;
      eventsSent.lazySet(eventsSent.getPlain() + batch.events.size());
      sink.events(watcher.id, batch.lastRevision, batch.events, watcher.spec.mayFragment());
    }
    return true;
  }

  private void sync(StreamWatcher watcher) {
    watcher.state = State.SYNCED;
    watcher.live = new WatcherEvents(watcher, watcher.nextRevision);
    synced.add(watcher.spec.range(), watcher.live);
    syncedWatchers.incrementAndGet();
  }

  private void fallBehind(StreamWatcher watcher) {
    unsync(watcher);
    block(watcher);
  }

  private void unsync(StreamWatcher watcher) {
    synced.remove(watcher.spec.range(), watcher.live);
    syncedWatchers.decrementAndGet();
  }

  private void block(StreamWatcher watcher) {
    watcher.state = State.BLOCKED;
    watcher.subscriber.blocked.add(watcher);
    serve(watcher.subscriber);
  }

  /** Serves a stream's watchers, longest waiting first, if the stream is ready. */
  private void serve(WatchSubscriber subscriber) {
    Iterator<StreamWatcher> blocked = subscriber.blocked.iterator();
    while (blocked.hasNext()
        && subscriber.served < SERVED_PER_STREAM_MAX
        && subscriber.sink.isReady()) {
      StreamWatcher watcher = blocked.next();
      blocked.remove();
      subscriber.served++;
      catchUp.add(watcher);
    }
  }

  private void remove(StreamWatcher watcher) {
    WatchSubscriber subscriber = watcher.subscriber;
    switch (watcher.state) {
      case SYNCED -> unsync(watcher);
      case BLOCKED -> subscriber.blocked.remove(watcher);
      case QUEUED -> {
        catchUp.remove(watcher);
        subscriber.served--;
      }
      case READING -> subscriber.served--;
      case GONE -> {
        return;
      }
    }
    watcher.state = State.GONE;
    subscriber.watchers.remove(watcher.id);
    subscriber.nextLookRevision = 0;
    watchers.decrementAndGet();
    memory.removed(watcher.spec);
    if (!subscriber.isClosed) {
      serve(subscriber); // its turn is another's now
    }
  }

  private void fail(WatchSubscriber subscriber) {
    if (!subscriber.isClosed) {
      subscriber.sink.failed();
      close(subscriber);
    }
  }

  private long currentRevision() {
    return Math.max(recent.last(), appliedRevision.getAsLong());
  }

  /* Requests of subscribers. */

  void create(WatchSubscriber subscriber, long watchId, WatchSpec spec) {
    if (subscriber.isClosed) {
      return;
    }
    WatchSink sink = subscriber.sink;
    long current = currentRevision();
    long start = spec.startRevision();
    if (start < 0) {
      sink.refused(WatchRefusal.NEGATIVE_START, current);
    } else if (spec.range().isEmpty()) {
      sink.refused(WatchRefusal.EMPTY_RANGE, current);
    } else if (watchId != 0 && subscriber.watchers.containsKey(watchId)) {
      sink.refused(WatchRefusal.DUPLICATE_ID, current);
    } else if (!memory.hasRoomFor(spec)) {
      sink.refused(
          subscriber.watchers.isEmpty()
              ? WatchRefusal.TOO_MANY_STREAMS
              : WatchRefusal.TOO_MANY_WATCHERS,
          current);
    } else {
      long id = watchId == 0 ? subscriber.freeId() : watchId;
      sink.created(id, current);
      long compacted = compactedRevision.get();
      if (start > 0 && start < compacted) {
        sink.compacted(id, current, compacted);
      } else {
        add(new StreamWatcher(subscriber, id, spec, start == 0 ? current + 1 : start));
      }
    }
    sink.handled();
  }

  void refuse(WatchSubscriber subscriber, WatchRefusal why) {
    if (!subscriber.isClosed) {
      subscriber.sink.refused(why, currentRevision());
      subscriber.sink.handled();
    }
  }

  private void add(StreamWatcher watcher) {
    watcher.subscriber.watchers.put(watcher.id, watcher);
    watchers.incrementAndGet();
    memory.added(watcher.spec);
    if (watcher.nextRevision > dispatchedRevision) {
      sync(watcher);
    } else {
      block(watcher);
    }
  }

  void cancel(WatchSubscriber subscriber, long watchId) {
    if (subscriber.isClosed) {
      return;
    }
    StreamWatcher watcher = subscriber.watchers.get(watchId);
    if (watcher != null) {
      remove(watcher);
      subscriber.sink.canceled(watchId, currentRevision());
    }
    subscriber.sink.handled();
  }

  void ready(WatchSubscriber subscriber) {
    if (!subscriber.isClosed) {
      serve(subscriber);
    }
  }

  void close(WatchSubscriber subscriber) {
    subscriber.isClosed = true;
    List.copyOf(subscriber.watchers.values()).forEach(this::remove);
    if (subscribers.remove(subscriber)) {
      memory.streamClosed();
    }
    progress.forget(subscriber);
  }

  void requestProgress(WatchSubscriber subscriber) {
    if (subscriber.isClosed) {
      return;
    }
    progress.request(subscriber, currentRevision());
    subscriber.sink.handled();
  }

  void progressDue(WatchSubscriber subscriber) {
    progress.due(subscriber, dispatchedRevision);
  }

  /** Handles the results of scans for unsynced watchers. */
  private final class Served implements UnsyncedWatchers.Outcome {
    @Override
    public void served(WatcherEvents collector, long throughRevision) {
      StreamWatcher watcher = collector.watcher;
      watcher.subscriber.served--;
      if (send(collector)) {
        watcher.nextRevision = Math.max(watcher.nextRevision, throughRevision + 1);
        if (watcher.nextRevision > dispatchedRevision) {
          sync(watcher);
          serve(watcher.subscriber);
          return;
        }
      }
      block(watcher);
    }

    @Override
    public void compacted(StreamWatcher watcher, long compacted) {
      remove(watcher);
      watcher.subscriber.sink.compacted(watcher.id, currentRevision(), compacted);
    }

    @Override
    public void failed(StreamWatcher watcher) {
      fail(watcher.subscriber);
    }
  }
}
