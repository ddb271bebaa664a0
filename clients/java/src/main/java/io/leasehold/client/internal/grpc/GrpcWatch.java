package io.leasehold.client.internal.grpc;

import io.leasehold.client.KeyRange;
import io.leasehold.client.Watch;
import io.leasehold.client.WatchListener;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.ClientContext.DirectWatch;
import io.leasehold.client.internal.OwnerThread;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Implements {@link Watch} over gRPC, with one stream per watch. Any thread. */
public final class GrpcWatch implements DirectWatch {
  private final ResumedWatch.Context shared;
  private final Executor callbacks;
  private final Duration timeout;
  private final Set<ResumedWatch> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  public GrpcWatch(
      Endpoints endpoints,
      HistoryTracker histories,
      OwnerThread owner,
      MonotonicClock clock,
      JitterSource random,
      Executor callbacks,
      Duration timeout) {
    this.shared = new ResumedWatch.Context(endpoints, histories, owner, clock, random);
    this.callbacks = callbacks;
    this.timeout = timeout;
    endpoints.whenLeft(left -> open.forEach(watch -> watch.leave(left)));
    histories.addListener(() -> open.forEach(ResumedWatch::historyChanged));
  }

  @Override
  public Watcher watch(KeyRange range, long fromRevision, WatchListener listener) {
    ResumedWatch watch = open(range, shared.histories().moves(), fromRevision, listener, callbacks);
    if (fromRevision == 0) {
      // Otherwise the caller's next write could precede the start of the watch.
      watch.awaitBegin(timeout);
    }
    return watch;
  }

  @Override
  public Watcher watch(
      KeyRange range, long history, long fromRevision, WatchListener listener, Executor executor) {
    return open(range, history, fromRevision, listener, executor);
  }

  private ResumedWatch open(
      KeyRange range, long history, long fromRevision, WatchListener listener, Executor executor) {
    ResumedWatch watch =
        new ResumedWatch(shared, range, history, fromRevision, listener, executor, open::remove);
    open.add(watch);
    if (isClosed) {
      open.remove(watch);
      watch.refuse();
    } else {
      watch.start();
    }
    return watch;
  }

  /** Ends all watches; later watches end immediately. */
  public void close() {
    isClosed = true;
    List.copyOf(open).forEach(ResumedWatch::close);
  }
}
