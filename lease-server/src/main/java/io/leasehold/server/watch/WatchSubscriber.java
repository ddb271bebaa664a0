package io.leasehold.server.watch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Holds the watchers of one client's watch stream, as its handle to the {@link WatchHub}. Its
 * methods queue work for the dispatcher and return at once; any thread may call them. The
 * dispatcher's state here is confined to its thread.
 */
public final class WatchSubscriber {
  private final WatchHub hub;
  final WatchSink sink;
  final Map<Long, StreamWatcher> watchers = new HashMap<>();

  /** Watchers that are behind and not being served, the one that waits longest first. */
  final Set<StreamWatcher> blocked = new LinkedHashSet<>();

  /** Unsynced watchers that are queued or have a read in progress. */
  int served;

  /** Minimum revision for answering a progress request. */
  long progressRevision;

  /** Some watcher waits for a later revision: before this one there is no answer. */
  long nextLookRevision;

  boolean isClosed;
  private long nextId;

  WatchSubscriber(WatchHub hub, WatchSink sink) {
    this.hub = hub;
    this.sink = sink;
  }

  /**
   * Creates a watcher.
   *
   * @param watchId the ID the client chose, 0 for none
   */
  public void create(long watchId, WatchSpec spec) {
    hub.submit(() -> hub.create(this, watchId, spec));
  }

  /** Rejects a create request, preserving response order. */
  void refuse(WatchRefusal why) {
    hub.submit(() -> hub.refuse(this, why));
  }

  /** Ends a watcher, if there is one of that ID. */
  public void cancel(long watchId) {
    hub.submit(() -> hub.cancel(this, watchId));
  }

  /** Requests a progress notification once all watchers are synced. */
  public void requestProgress() {
    hub.submit(() -> hub.requestProgress(this));
  }

  /**
   * Sends progress notifications to watchers that want them and have been idle since the last call.
   */
  public void progressDue() {
    hub.submit(() -> hub.progressDue(this));
  }

  /** Signals that the sink is ready again. */
  public void ready() {
    hub.submit(() -> hub.ready(this));
  }

  /** Ends all watchers, because the stream has ended. */
  public void close() {
    hub.submit(() -> hub.close(this));
  }

  /** Returns the next ID that is free. */
  long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  boolean isSynced() {
    return served == 0 && blocked.isEmpty();
  }
}
