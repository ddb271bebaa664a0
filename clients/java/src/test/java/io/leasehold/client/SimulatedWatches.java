package io.leasehold.client;

import io.leasehold.client.internal.ClientContext.DirectWatch;
import io.leasehold.client.internal.EventQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** Serves the watches of a {@link SimulatedCluster}. Guarded by the cluster's lock. */
final class SimulatedWatches implements DirectWatch {
  private final SimulatedCluster cluster;
  private final SimulatedKeySpace keySpace;
  private final List<SimulatedWatcher> watchers = new CopyOnWriteArrayList<>();
  private boolean isSuspended;

  SimulatedWatches(SimulatedCluster cluster, SimulatedKeySpace keySpace) {
    this.cluster = cluster;
    this.keySpace = keySpace;
  }

  @Override
  public Watcher watch(KeyRange range, long fromRevision, WatchListener listener) {
    return watch(range, cluster.histories().moves(), fromRevision, listener, cluster.callbacks());
  }

  @Override
  public Watcher watch(
      KeyRange range, long history, long fromRevision, WatchListener listener, Executor executor) {
    synchronized (cluster) {
      long from = fromRevision == 0 ? keySpace.revision() + 1 : fromRevision;
      SimulatedWatcher watcher = new SimulatedWatcher(range, from, listener, executor);
      watcher.history = history;
      watchers.add(watcher);
      if (!isSuspended) {
        publishTo(watcher);
      }
      cluster.notifyAll();
      return watcher;
    }
  }

  boolean isWatched(Bytes from) {
    return watchers.stream().anyMatch(one -> one.range.from().equals(from));
  }

  int count() {
    return watchers.size();
  }

  boolean isSuspended() {
    return isSuspended;
  }

  void suspend() {
    isSuspended = true;
  }

  void resume() {
    isSuspended = false;
  }

  void closeAll() {
    watchers.forEach(SimulatedWatcher::close);
  }

  /** Delivers pending events to each watcher. */
  void publish() {
    if (!isSuspended) {
      watchers.forEach(this::publishTo);
    }
  }

  private void publishTo(SimulatedWatcher watcher) {
    if (watcher.history != cluster.histories().moves()) {
      watcher.history = cluster.histories().moves();
      watcher.send(new WatchEvent.Compacted(watcher.next, keySpace.revision() + 1));
      watcher.next = keySpace.revision() + 1;
    }
    if (watcher.next < keySpace.compactedAt()) {
      watcher.send(new WatchEvent.Compacted(watcher.next, keySpace.compactedAt()));
      watcher.next = keySpace.compactedAt();
    }
    keySpace
        .changes(watcher.range, watcher.next)
        .forEach(changes -> watcher.send(new WatchEvent.Changed(changes)));
    watcher.next = keySpace.revision() + 1;
  }

  private final class SimulatedWatcher implements Watcher {
    final KeyRange range;
    final EventQueue<WatchEvent> events;
    long history;
    long next;
    boolean isClosed;

    SimulatedWatcher(KeyRange range, long next, WatchListener listener, Executor executor) {
      this.range = range;
      this.next = next;
      this.events = new EventQueue<>(executor, listener::on);
    }

    void send(WatchEvent event) {
      cluster.owner().execute(() -> events.tell(event));
    }

    @Override
    public void close() {
      synchronized (cluster) {
        if (isClosed) {
          return;
        }
        isClosed = true;
        watchers.remove(this);
      }
      send(new WatchEvent.Ended("closed"));
    }
  }
}
