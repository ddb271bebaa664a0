package io.leasehold.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.server.route.RequestRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Passes the create, cancel and progress requests of a watch stream to the hub in order. A watcher
 * that starts in the past waits until this member has applied every compaction before it, since the
 * client must learn that events are gone.
 *
 * <p>The stream's request window bounds the queue. Any thread.
 */
final class OrderedWatchRequests {
  private final RequestRouter router;
  private final Predicate<WatchRequest> wouldRefuse;
  private final Consumer<WatchRequest> next;

  @GuardedBy("this")
  private final List<WatchRequest> waiting = new ArrayList<>();

  /** Whether a thread or a read barrier will process the queue. */
  @GuardedBy("this")
  private boolean isBusy;

  /**
   * @param wouldRefuse whether a request would be denied under this member's possibly stale
   *     permissions; it is then passed on once they are current
   */
  OrderedWatchRequests(
      RequestRouter router, Predicate<WatchRequest> wouldRefuse, Consumer<WatchRequest> next) {
    this.router = router;
    this.wouldRefuse = wouldRefuse;
    this.next = next;
  }

  void add(WatchRequest request) {
    synchronized (this) {
      waiting.add(request);
      if (isBusy) {
        return;
      }
      isBusy = true;
    }
    passOn();
  }

  private void passOn() {
    for (List<WatchRequest> batch = take(); !batch.isEmpty(); batch = take()) {
      // Without a leader, a member serves its local state, as in etcd.
      if (router.knowsLeader() && batch.stream().anyMatch(this::hasToWait)) {
        List<WatchRequest> delayed = batch;
        Runnable goOn =
            () -> {
              delayed.forEach(next);
              passOn();
            };
        router.readBarrier(goOn, why -> goOn.run());
        return;
      }
      batch.forEach(next);
    }
  }

  private synchronized List<WatchRequest> take() {
    List<WatchRequest> batch = List.copyOf(waiting);
    waiting.clear();
    isBusy = !batch.isEmpty();
    return batch;
  }

  private boolean hasToWait(WatchRequest request) {
    return startsInThePast(request) || wouldRefuse.test(request);
  }

  private static boolean startsInThePast(WatchRequest request) {
    return request.hasCreateRequest() && request.getCreateRequest().getStartRevision() > 0;
  }
}
