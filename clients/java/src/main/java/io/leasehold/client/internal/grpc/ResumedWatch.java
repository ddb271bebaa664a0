package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyRange;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.WatchEvent.Ended;
import io.leasehold.client.WatchListener;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.EventQueue;
import io.leasehold.client.internal.OwnerThread;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes one watch on each new stream, from the next undelivered revision. Fetches the next
 * message after the listener has handled the previous one.
 *
 * <p>State is confined to the owner thread.
 */
final class ResumedWatch implements Watcher {
  private static final Logger LOG = LoggerFactory.getLogger(ResumedWatch.class);
  private static final long PAUSE_FIRST_NANOS = Duration.ofMillis(20).toNanos();
  private static final int PAUSE_DOUBLINGS_MAX = 5;
  private static final long READ_SECONDS_MAX = 3;

  private final Endpoints endpoints;
  private final HistoryTracker histories;
  private final OwnerThread owner;
  private final MonotonicClock clock;
  private final JitterSource random;
  private final KeyRange range;
  private final Consumer<ResumedWatch> closed;
  private final EventQueue<Told> events;

  /** Completes when the start revision is known, or the watch will never start. */
  private final CompletableFuture<Void> begun = new CompletableFuture<>();

  /** The history that {@link #nextRevision} belongs to. */
  private long history;

  private long nextRevision;

  /** The next revision of a history that was left, until the listener is notified; otherwise 0. */
  private long lostFromRevision;

  /** The highest revision that a member has reported in {@link #history}. */
  private long seenRevision;

  private int failures;
  private boolean isClosed;
  private @Nullable Endpoint endpoint;
  private @Nullable Incoming incoming;

  /** Holds an event and the stream to request more from after its delivery. */
  private record Told(WatchEvent event, @Nullable Incoming from) {}

  /** Lists what all watches of a client share. */
  record Context(
      Endpoints endpoints,
      HistoryTracker histories,
      OwnerThread owner,
      MonotonicClock clock,
      JitterSource random) {}

  ResumedWatch(
      Context shared,
      KeyRange range,
      long history,
      long fromRevision,
      WatchListener listener,
      Executor executor,
      Consumer<ResumedWatch> closed) {
    this.endpoints = shared.endpoints();
    this.histories = shared.histories();
    this.owner = shared.owner();
    this.clock = shared.clock();
    this.random = shared.random();
    this.history = history;
    this.range = range;
    this.nextRevision = fromRevision;
    this.closed = closed;
    this.events =
        new EventQueue<>(
            executor,
            told -> {
              try {
                listener.on(told.event);
              } finally {
                if (told.from != null) {
                  owner.execute(told.from::more);
                }
              }
            });
  }

  void start() {
    owner.execute(this::open);
  }

  /**
   * Waits until the start revision is known. After a timeout or an interrupt, the watch starts
   * later.
   */
  void awaitBegin(Duration most) {
    try {
      Void unused = begun.get(most.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      LOG.warn("no member has created the watch yet: changes until then are not reported");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends this instead of starting it. */
  void refuse() {
    boolean unused = begun.complete(null);
    events.tell(new Told(new Ended("the client is closed"), null));
  }

  private void open() {
    if (isClosed) {
      return;
    }
    if (history != histories.moves()) {
      // A revision means nothing in another history: the watch starts again from now.
      history = histories.moves();
      lostFromRevision = lostFromRevision == 0 ? nextRevision : lostFromRevision;
      nextRevision = 0;
      seenRevision = 0;
    }
    endpoint = endpoints.current();
    ClientCall<WatchRequest, WatchResponse> call =
        endpoint.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    incoming = new Incoming(call);
    call.start(incoming, Headers.requireLeader());
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ClientMessages.bytes(range.from()))
                    .setRangeEnd(ClientMessages.bytes(range.end()))
                    .setStartRevision(nextRevision))
            .build());
    call.request(1);
  }

  private void heard(Incoming from, WatchResponse message) {
    if (from != incoming) {
      return;
    }
    if (message.getCreated()
        && !message.getCanceled()
        && message.getHeader().getRevision() < seenRevision) {
      checkRevision(from);
      return;
    }
    seenRevision = Math.max(seenRevision, message.getHeader().getRevision());
    failures = 0;
    if (message.getCompactRevision() != 0) {
      long lostFrom = nextRevision;
      nextRevision = message.getCompactRevision();
      events.tell(new Told(new Compacted(lostFrom, nextRevision), null));
      reopen();
      return;
    }
    if (message.getCanceled()) {
      canceled(message.getCancelReason());
      return;
    }
    if (message.getCreated() && nextRevision == 0) {
      // Pins the start revision, so that a new stream resumes from it.
      nextRevision = message.getHeader().getRevision() + 1;
      boolean unused = begun.complete(null);
      if (lostFromRevision != 0) {
        events.tell(new Told(new Compacted(lostFromRevision, nextRevision), null));
        lostFromRevision = 0;
      }
    }
    if (message.getEventsCount() == 0) {
      from.more();
      return;
    }
    List<KeyChange> changes = message.getEventsList().stream().map(ClientMessages::change).toList();
    nextRevision = changes.get(changes.size() - 1).entry().modRevision() + 1;
    events.tell(new Told(new Changed(changes), from));
  }

  /**
   * Tells a member that lags from a new history, by a linearizable read. Only the revision reveals
   * a new history if the former one had no ID, as with etcd.
   */
  private void checkRevision(Incoming from) {
    ClientCall<RangeRequest, RangeResponse> read =
        Objects.requireNonNull(endpoint)
            .channel()
            .newCall(
                KVGrpc.getRangeMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS));
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ClientMessages.bytes(range.from()))
            .setCountOnly(true)
            .build();
    read.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(RangeResponse response) {
            owner.execute(() -> revisionRead(from, response.getHeader().getRevision()));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
              owner.execute(() -> ended(from, status));
            }
          }
        },
        Headers.requireLeader());
    read.request(1);
    read.sendMessage(request);
    read.halfClose();
  }

  private void revisionRead(Incoming from, long revision) {
    if (from == incoming && revision < seenRevision) {
      histories.revisionFell(seenRevision, revision);
    } else {
      from.more();
    }
  }

  private void canceled(String reason) {
    if (reason.contains("permission denied") || reason.contains("key is not provided")) {
      refused(reason);
    } else {
      LOG.debug("a watch was ended by the member: {}", reason);
      reopen();
    }
  }

  private void ended(Incoming from, Status status) {
    if (from != incoming) {
      return;
    }
    boolean isRefused =
        switch (status.getCode()) {
          case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED, UNIMPLEMENTED -> true;
          default -> false;
        };
    if (isRefused) {
      String description = status.getDescription();
      refused(description == null ? status.getCode().name() : description);
      return;
    }
    LOG.debug("a stream of a watch ended: {}", status);
    if (endpoint != null) {
      Endpoint left = endpoint;
      // Cleared first, so that this watch does not react to its own failover.
      endpoint = null;
      endpoints.leave(left);
    }
    reopen();
  }

  /** Fails over if this watch uses a member that other calls found unresponsive. Any thread. */
  void leave(Endpoint left) {
    owner.execute(
        () -> {
          if (left.equals(endpoint)) {
            reopen();
          }
        });
  }

  /** Leaves the stream of the former history. */
  void historyChanged() {
    if (incoming != null) {
      drop();
      open();
    }
  }

  private void reopen() {
    if (isClosed) {
      return;
    }
    drop();
    long most = PAUSE_FIRST_NANOS << Math.min(failures, PAUSE_DOUBLINGS_MAX);
    failures++;
    long pauseNanos = (long) (most * (0.5 + random.nextShare() / 2));
    var unused = owner.executeAt(clock.nanoTime() + pauseNanos, this::openUnlessOpen);
  }

  private void openUnlessOpen() {
    if (incoming == null) {
      open();
    }
  }

  private void drop() {
    Incoming before = incoming;
    incoming = null;
    endpoint = null;
    if (before != null) {
      before.call.cancel("no longer needed", null);
    }
  }

  /** Ends the watch permanently. For the client's internal watches, the log is the only report. */
  private void refused(String reason) {
    LOG.warn("the cluster refuses to watch {}: {}", range.from(), reason);
    end(reason);
  }

  private void end(String reason) {
    if (!isClosed) {
      isClosed = true;
      drop();
      boolean unused = begun.complete(null);
      closed.accept(this);
      events.tell(new Told(new Ended(reason), null));
    }
  }

  @Override
  public void close() {
    owner.execute(() -> end("closed"));
  }

  /** Receives one stream's events on gRPC's thread. */
  private final class Incoming extends ClientCall.Listener<WatchResponse> {
    private final ClientCall<WatchRequest, WatchResponse> call;

    Incoming(ClientCall<WatchRequest, WatchResponse> call) {
      this.call = call;
    }

    void more() {
      if (this == incoming) {
        call.request(1);
      }
    }

    @Override
    public void onMessage(WatchResponse message) {
      owner.execute(() -> heard(this, message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      owner.execute(() -> ended(this, status));
    }
  }
}
