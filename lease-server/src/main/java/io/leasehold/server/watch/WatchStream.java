package io.leasehold.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest.FilterType;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.EventLoopWriter;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.memory.AnswerShare;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client's watch stream. Requests arrive on the event loop and are handed to the hub,
 * which answers on its dispatcher thread; the event loop writes the answers.
 *
 * <p>At most {@link #WINDOW} requests are without an answer, or answered but unread: this applies
 * backpressure to a client that does not read. Events are taken while the {@link EventLoopWriter}
 * has room, so that what a stream holds is bounded, however slow its client is. The {@link
 * AnswerShare} bounds all streams together.
 *
 * <p>A client that half-closes the stream keeps its watchers, as in etcd.
 */
final class WatchStream implements StreamObserver<WatchRequest>, OpenStreams.OpenStream {
  /** Maximum accepted requests whose responses are not yet written. */
  static final int WINDOW = 128;

  /** Flow-control credit is returned in chunks, since each call has overhead. */
  private static final int PORTION = 32;

  /**
   * Fragment size for messages that may be split: etcd's value, which is its maximum request size.
   */
  static final int FRAGMENT_BYTES = 1536 * 1024;

  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  private final ServerCallStreamObserver<WatchResponse> call;
  private final EventLoopWriter<WatchResponse> sender;
  private final WatchContext shared;
  private final AnswerShare share = AnswerShare.current();
  private final long progressIntervalMillis;
  private final WatchGuard guard;
  private final WatchSubscriber subscriber;
  private final OrderedWatchRequests requests;

  /** Answered requests whose flow-control credit has not been returned yet. */
  private final AtomicInteger credits = new AtomicInteger();

  @GuardedBy("this")
  private @Nullable Future<?> progressTicks;

  @GuardedBy("this")
  private boolean isEnded;

  /**
   * @param loop the call's event loop
   */
  WatchStream(
      WatchContext shared,
      Caller caller,
      ServerCallStreamObserver<WatchResponse> call,
      Executor loop,
      long progressIntervalMillis) {
    this.call = call;
    this.sender = new EventLoopWriter<>(call, loop, this::writableAgain, this::ended);
    this.shared = shared;
    this.progressIntervalMillis = progressIntervalMillis;
    this.guard = new WatchGuard(this, caller, shared.access(), shared.hub());
    this.subscriber = guard.subscriber();
    this.requests = new OrderedWatchRequests(shared.router(), guard::wouldRefuse, this::handle);
  }

  /**
   * Starts reading once this member knows the current revision. Called while the service method
   * runs.
   */
  void open(boolean requiresLeader) {
    call.disableAutoRequest();
    call.setOnCancelHandler(this::ended);
    call.setOnCloseHandler(this::ended);
    call.setOnReadyHandler(this::ready);
    shared.openStreams().add(this, requiresLeader);
    shared.catchUp().whenOver(() -> shared.localReaders().whenCurrent(() -> call.request(WINDOW)));
  }

  /* The client's side. */

  @Override
  public void onNext(WatchRequest request) {
    requests.add(request);
  }

  private void handle(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> subscriber.cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> subscriber.requestProgress();
      case REQUESTUNION_NOT_SET -> handled();
    }
  }

  private void create(WatchCreateRequest request) {
    if (request.getProgressNotify()) {
      startProgressTicks();
    }
    List<FilterType> filters = request.getFiltersList();
    guard.create(
        request.getWatchId(),
        new WatchSpec(
            range(request),
            request.getStartRevision(),
            !filters.contains(FilterType.NOPUT),
            !filters.contains(FilterType.NODELETE),
            request.getPrevKv(),
            request.getProgressNotify(),
            request.getFragment()));
  }

  /** Returns the keys that a client wants to watch. */
  static KeyBounds range(WatchCreateRequest request) {
    ByteString key = request.getKey().isEmpty() ? ZERO_BYTE : request.getKey();
    return KeyMessages.range(key, request.getRangeEnd());
  }

  @Override
  public void onError(Throwable cause) {
    ended();
  }

  @Override
  public void onCompleted() {
    // Watchers live on until the client cancels the call.
  }

  @Override
  public void cut(EtcdError why) {
    sender.fail(why.status());
    ended();
  }

  private void ready() {
    sender.write();
    askForMore();
  }

  private void writableAgain() {
    subscriber.ready();
  }

  private void ended() {
    shared.openStreams().remove(this);
    guard.ended();
    synchronized (this) {
      isEnded = true;
      if (progressTicks != null) {
        progressTicks.cancel(false);
      }
    }
  }

  private synchronized void startProgressTicks() {
    if (progressTicks != null || isEnded) {
      return;
    }
    try {
      progressTicks =
          shared
              .scheduler()
              .scheduleAtFixedRate(
                  subscriber::progressDue,
                  progressIntervalMillis,
                  progressIntervalMillis,
                  TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The member stops and cuts every stream anyway.
      cut(EtcdError.STOPPED);
    }
  }

  private void askForMore() {
    int count = credits.getAndSet(0);
    if (count > 0) {
      call.request(count);
    }
  }

  /* Callbacks from the hub, filtered by the guard. Called on the dispatcher thread. */

  boolean isReady() {
    return !share.isWaiting() && sender.hasRoom();
  }

  boolean reserve(long bytes) {
    return share.reserveNext(bytes, this::writableAgain);
  }

  void dropped(List<Event> events) {
    share.cancelNext(events.stream().mapToLong(Event::getSerializedSize).sum());
  }

  void handled() {
    if (credits.incrementAndGet() >= PORTION && call.isReady()) {
      askForMore();
    }
  }

  void created(long watchId, long revision) {
    sender.send(message(watchId, revision).setCreated(true).build());
  }

  void refused(WatchRefusal why, long revision) {
    if (why == WatchRefusal.TOO_MANY_STREAMS) {
      cut(EtcdError.NO_WATCHER_MEMORY);
      return;
    }
    sender.send(
        message(WatchSink.NO_WATCHER, revision)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason(why))
            .build());
  }

  /** Returns etcd's texts: clients may match on them. */
  private static String reason(WatchRefusal why) {
    return switch (why) {
      case NEGATIVE_START -> EtcdError.COMPACTED.text();
      case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
      case EMPTY_RANGE -> "mvcc: watcher range is empty";
      case TOO_MANY_WATCHERS, TOO_MANY_STREAMS -> EtcdError.NO_WATCHER_MEMORY.text();
      case NO_USER -> EtcdError.EMPTY_USER_NAME.text();
      case NO_PERMISSION -> EtcdError.PERMISSION_DENIED.text();
      case USER_LIMIT -> EtcdError.WATCHER_LIMIT.text();
    };
  }

  void events(long watchId, long revision, List<Event> events, boolean mayFragment) {
    WatchResponse.Builder message = message(watchId, revision);
    if (mayFragment) {
      int bytes = 0;
      for (Event event : events) {
        int eventBytes = event.getSerializedSize();
        if (message.getEventsCount() > 0 && bytes + eventBytes > FRAGMENT_BYTES) {
          sender.send(message.setFragment(true).build());
          message = message(watchId, revision);
          bytes = 0;
        }
        message.addEvents(event);
        bytes += eventBytes;
      }
    } else {
      message.addAllEvents(events);
    }
    sender.send(message.build());
  }

  /** The client may not read the keys of a watcher any more. */
  void forbidden(long watchId, long revision, EtcdError why) {
    sender.send(message(watchId, revision).setCanceled(true).setCancelReason(why.text()).build());
  }

  void canceled(long watchId, long revision) {
    sender.send(message(watchId, revision).setCanceled(true).build());
  }

  void compacted(long watchId, long revision, long compactedRevision) {
    sender.send(
        message(watchId, revision)
            .setCanceled(true)
            .setCompactRevision(compactedRevision)
            .setCancelReason(EtcdError.COMPACTED.text())
            .build());
  }

  void progress(long watchId, long revision) {
    sender.send(message(watchId, revision).build());
  }

  void failed() {
    cut(EtcdError.STOPPED);
  }

  private WatchResponse.Builder message(long watchId, long revision) {
    return WatchResponse.newBuilder().setHeader(shared.headers().at(revision)).setWatchId(watchId);
  }
}
