package io.leasehold.server.watch;

import io.leasehold.server.watch.StreamWatcher.State;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Sends etcd's watch progress notifications, on request and to watchers without recent events.
 * Confined to the dispatcher thread.
 */
final class WatchProgress {
  private final Set<WatchSubscriber> awaiting = new LinkedHashSet<>();

  /**
   * Notifies a stream once all its watchers are synced; a stream without watchers is not notified.
   */
  void request(WatchSubscriber subscriber, long currentRevision) {
    if (!subscriber.watchers.isEmpty()) {
      subscriber.progressRevision = currentRevision;
      subscriber.nextLookRevision = 0;
      awaiting.add(subscriber);
    }
  }

  void forget(WatchSubscriber subscriber) {
    awaiting.remove(subscriber);
  }

  /** Answers the pending progress requests that can be answered now. */
  void answer(long dispatchedRevision) {
    awaiting.removeIf(subscriber -> isAnswered(subscriber, dispatchedRevision));
  }

  /** Answers a progress request if possible; false if it must keep waiting. */
  private static boolean isAnswered(WatchSubscriber subscriber, long dispatchedRevision) {
    if (subscriber.watchers.isEmpty()) {
      return true;
    }
    if (!subscriber.isSynced()
        || dispatchedRevision < Math.max(subscriber.progressRevision, subscriber.nextLookRevision)
        || !subscriber.sink.isReady()) {
      return false;
    }
    for (StreamWatcher watcher : subscriber.watchers.values()) {
      if (watcher.nextRevision > dispatchedRevision + 1) {
        subscriber.nextLookRevision = watcher.nextRevision - 1;
        return false;
      }
    }
    subscriber.sink.progress(WatchSink.NO_WATCHER, dispatchedRevision);
    return true;
  }

  /** Notifies watchers that want progress and have been idle since the last call. */
  void due(WatchSubscriber subscriber, long dispatchedRevision) {
    for (StreamWatcher watcher : subscriber.watchers.values()) {
      if (!watcher.spec.wantsProgress()) {
        continue;
      }
      if (watcher.isQuiet
          && watcher.state == State.SYNCED
          && watcher.nextRevision <= dispatchedRevision + 1
          && subscriber.sink.isReady()) {
        subscriber.sink.progress(watcher.id, dispatchedRevision);
      }
      watcher.isQuiet = true;
    }
  }
}
