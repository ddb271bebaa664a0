package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.Watch;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.WatchListener;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.FailureLog;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.SerialExecutor;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.WatchObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Watch} over gRPC. Each watch of a user has its own stream, so that a slow
 * listener delays no other. Any thread.
 */
public final class GrpcWatch implements Watch {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcWatch.class);

  private final Transport transport;
  private final Namespace namespace;
  private final Executor callbacks;
  private final FailureLog failures = new FailureLog("a watch");
  private volatile boolean isClosed;

  public GrpcWatch(Transport transport, Namespace namespace, Executor callbacks) {
    this.transport = transport;
    this.namespace = namespace;
    this.callbacks = callbacks;
  }

  @Override
  public Watcher watch(KeyRange range, long fromRevision, WatchListener listener) {
    UsersWatch watch = new UsersWatch(range, listener);
    Watcher watcher = open(range, transport.incarnations().moves(), fromRevision, watch, false);
    // Otherwise the caller's next write could precede the start of the watch.
    if (fromRevision == 0 && !Waits.await(watch.begun, transport.requestTimeout)) {
      LOG.warn("no member has created the watch yet: changes until then are not reported");
    }
    return watcher;
  }

  /** Starts a watch for the client itself, from a revision of the given incarnation. */
  public Watcher watch(
      KeyRange range,
      long incarnation,
      long fromRevision,
      WatchObserver observer,
      Executor executor) {
    return open(range, incarnation, fromRevision, new OwnWatch(observer, executor), false);
  }

  /**
   * Starts a watch like {@link #watch(KeyRange, long, long, WatchObserver, Executor)}, which costs
   * nothing while it is idle. The observer runs on the owner thread, and must not block.
   */
  public Watcher watchOnSharedStream(
      KeyRange range, long incarnation, long fromRevision, WatchObserver observer) {
    return open(range, incarnation, fromRevision, new OwnWatch(observer, Runnable::run), true);
  }

  private Watcher open(
      KeyRange range,
      long incarnation,
      long fromRevision,
      Delivery delivery,
      boolean sharesStream) {
    if (isClosed) {
      delivery.closed();
      return () -> {};
    }
    KeyRange stored = namespace.inside(range);
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(ClientMessages.bytes(stored.from()))
            .setRangeEnd(ClientMessages.bytes(stored.end()))
            .setStartRevision(fromRevision)
            .build();
    ResumedWatch watch = new ResumedWatch(transport, request, incarnation, delivery, sharesStream);
    if (isClosed) {
      delivery.closed();
    }
    return watch::close;
  }

  /** Ends all watches; later watches end immediately. */
  public void close() {
    isClosed = true;
    List.copyOf(transport.watches).forEach(ResumedWatch::close);
  }

  private static LeaseholdException exception(ResumedWatch.Problem problem, Status status) {
    return problem == ResumedWatch.Problem.UNANSWERED
        ? new UnavailableException(Failures.text(status), null)
        : Failures.refusal(status);
  }

  /** Passes changes to an executor, and fetches the next message when they are handled. */
  private abstract class Delivery implements ResumedWatch.Sink {
    final SerialExecutor events;

    Delivery(Executor executor) {
      events = new SerialExecutor(executor);
    }

    abstract void changed(List<KeyChange> changes);

    @Override
    public void received(WatchResponse response, Runnable next) {
      List<KeyChange> changes =
          response.getEventsList().stream()
              .map(ClientMessages::change)
              .map(namespace::outside)
              .toList();
      events.execute(
          () -> {
            try {
              if (!changes.isEmpty()) {
                changed(changes);
              }
            } finally {
              next.run();
            }
          });
    }
  }

  /** Ends at its first problem, since its observer then reads the keys and watches again. */
  private final class OwnWatch extends Delivery {
    private final WatchObserver observer;

    OwnWatch(WatchObserver observer, Executor executor) {
      super(executor);
      this.observer = observer;
    }

    @Override
    public void created() {
      events.execute(observer::created);
    }

    @Override
    void changed(List<KeyChange> changes) {
      observer.changed(changes);
    }

    @Override
    public void skipped(long lostFrom, long continuesAt, boolean isNewIncarnation) {
      events.execute(observer::missed);
    }

    @Override
    public boolean failed(ResumedWatch.Problem problem, String address, Status status) {
      events.execute(() -> observer.failed(exception(problem, status)));
      return false;
    }

    @Override
    public void closed() {}
  }

  /** Ends if the user may not have it, and outlasts all other problems. */
  private final class UsersWatch extends Delivery {
    /** Completes when the start revision is known, or the watch will never start. */
    final CompletableFuture<Void> begun = new CompletableFuture<>();

    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final KeyRange range;
    private final WatchListener listener;

    UsersWatch(KeyRange range, WatchListener listener) {
      super(callbacks);
      this.range = range;
      this.listener = listener;
    }

    @Override
    public void created() {
      failures.succeeded(this);
      begun.complete(null);
    }

    @Override
    void changed(List<KeyChange> changes) {
      listener.on(new WatchEvent.Changed(changes));
    }

    @Override
    public void skipped(long lostFrom, long continuesAt, boolean isNewIncarnation) {
      events.execute(() -> listener.on(new WatchEvent.Compacted(lostFrom, continuesAt)));
    }

    @Override
    public boolean failed(ResumedWatch.Problem problem, String address, Status status) {
      String reason = Failures.text(status);
      boolean isFinal =
          switch (status.getCode()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED, UNIMPLEMENTED -> true;
            default ->
                reason.contains("permission denied") || reason.contains("key is not provided");
          };
      if (isFinal) {
        LOG.warn("the cluster refuses to watch {}: {}", range.from(), reason);
        end(reason);
      } else {
        failures.failed(this, exception(problem, status));
      }
      return !isFinal;
    }

    @Override
    public void closed() {
      end("closed");
    }

    private void end(String reason) {
      if (hasEnded.compareAndSet(false, true)) {
        failures.forget(this);
        begun.complete(null);
        events.execute(() -> listener.on(new WatchEvent.Ended(reason)));
      }
    }
  }
}
