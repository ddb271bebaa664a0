package io.leasehold.client.internal.grpc;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.internal.time.Backoff;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes one watch on each new stream, from the next undelivered revision, until it is closed.
 * State is confined to the owner thread.
 */
public final class ResumedWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ResumedWatch.class);
  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A client with very many watches probes each less often. */
  private static final int PROBES_PER_TICK_MAX = 500;

  /** Lists why a watch has no stream. */
  public enum Problem {
    /** The member has canceled the watch by a message, whose reason is the status's description. */
    CANCELED,
    REFUSED,
    /** No member has created it for a request timeout, although each was tried. */
    UNANSWERED
  }

  /** Receives what becomes of a watch, on the owner thread. */
  public interface Sink {
    /** A member has created the watch, possibly not for the first time. */
    void created();

    /** Takes events or a progress notification. Any thread runs {@code next} to fetch more. */
    void received(WatchResponse response, Runnable next);

    /** Revisions are missing, because of a compaction or a move to another incarnation. */
    void skipped(long lostFrom, long continuesAt, boolean isNewIncarnation);

    /** Returns whether the watch is to be retried. */
    boolean failed(Problem problem, String address, Status status);

    void closed();
  }

  private final Transport transport;
  private final Platform platform;
  private final WatchCreateRequest request;
  private final Sink sink;
  private final SilenceLimit silence;
  private final SilentStreams silentStreams = new SilentStreams();

  /** The incarnation that {@link #nextRevision} belongs to. */
  private long incarnation;

  private long nextRevision;

  /** The next revision of an incarnation that was left, until the sink is notified; otherwise 0. */
  private long lostFromRevision;

  /** The highest revision that a member has reported in {@link #incarnation}. */
  private long seenRevision;

  private Status lastCause = Status.DEADLINE_EXCEEDED;
  private int failures;
  private long failingSinceNanos;
  private boolean isClosed;
  private @Nullable Incoming incoming;

  /** Starts a watch whose start revision belongs to an incarnation. Any thread. */
  public ResumedWatch(
      Transport transport, WatchCreateRequest request, long incarnation, Sink sink) {
    this.transport = transport;
    this.platform = transport.platform;
    this.request = request;
    this.incarnation = incarnation;
    this.sink = sink;
    silence = new SilenceLimit(transport.requestTimeout);
    nextRevision = request.getStartRevision();
    failingSinceNanos = platform.clock().nanoTime();
    transport.watches.add(this);
    platform.owner().execute(this::open);
  }

  private void open() {
    if (isClosed || incoming != null) {
      return;
    }
    if (incarnation != transport.incarnations().moves()) {
      // A revision means nothing in another incarnation: the watch starts again from now.
      incarnation = transport.incarnations().moves();
      lostFromRevision = lostFromRevision == 0 ? nextRevision : lostFromRevision;
      nextRevision = 0;
      seenRevision = 0;
    }
    Incoming opened = new Incoming(transport.endpoints.current());
    incoming = opened;
    opened.call.start(opened, Headers.requireLeader());
    opened.call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(request.toBuilder().setStartRevision(nextRevision))
            .build());
    opened.call.request(1);
  }

  /**
   * Probes a quiet stream, and leaves a silent one. Counts ticks, so that a pause of this process
   * is not taken for silence.
   */
  private void tick(Incoming from) {
    from.timer = platform.after(TICK_NANOS, () -> tick(from));
    if (from.isDelivering) {
      return;
    }
    if (from.isArriving.getAndSet(false)) {
      from.quietTicks = 0;
      return;
    }
    from.quietTicks++;
    if (from.isCreated && !from.isProbed) {
      if (from.quietTicks > Math.max(1, transport.watches.size() / PROBES_PER_TICK_MAX)) {
        from.isProbed = true;
        from.quietTicks = 0;
        from.call.sendMessage(
            isLeasehold() ? WatchProbes.PROGRESS : WatchProbes.emptyWatch(request.getKey()));
      }
    } else if (from.quietTicks * TICK_NANOS >= silence.nanos()) {
      silence.exceeded();
      from.isSilent = true;
      ended(from, Status.DEADLINE_EXCEEDED);
    } else if (from.isProbed && from.quietTicks == 1 && !from.reportsProgress && isLeasehold()) {
      from.call.sendMessage(WatchProbes.emptyWatch(request.getKey()));
    }
  }

  /** A progress request crashes older releases of etcd's grpc-proxy, which names no incarnation. */
  private boolean isLeasehold() {
    return transport.incarnations().pin().own().isPresent();
  }

  private void heard(Incoming from, WatchResponse message) {
    long revision = message.getHeader().getRevision();
    if (from.isProbed || !from.isCreated) {
      silence.respondedAfter(from.quietTicks * TICK_NANOS);
    }
    silentStreams.cancelAll();
    from.isProbed = false;
    from.quietTicks = 0;
    if (from.isCreated && WatchProbes.isResponse(message)) {
      from.reportsProgress |= !message.getCreated();
      from.fetch();
    } else if (message.getCompactRevision() != 0) {
      sink.skipped(nextRevision, message.getCompactRevision(), false);
      nextRevision = message.getCompactRevision();
      reopen();
    } else if (message.getCanceled()) {
      reopen();
      report(Problem.CANCELED, from, Status.CANCELLED.withDescription(message.getCancelReason()));
    } else if (!message.getCreated()) {
      seenRevision = Math.max(seenRevision, revision);
      if (message.getEventsCount() > 0) {
        nextRevision = message.getEvents(message.getEventsCount() - 1).getKv().getModRevision() + 1;
      }
      from.isDelivering = true;
      sink.received(message, () -> from.ifOpen(from::fetch));
    } else if (revision < seenRevision) {
      checkRevision(from);
    } else {
      created(from, revision);
    }
  }

  private void created(Incoming from, long revision) {
    lastCause = Status.DEADLINE_EXCEEDED;
    from.isCreated = true;
    seenRevision = revision;
    from.createdNanos = platform.clock().nanoTime();
    if (nextRevision == 0) {
      // Pins the start revision, so that a new stream resumes from it.
      nextRevision = revision + 1;
    }
    if (lostFromRevision != 0) {
      sink.skipped(lostFromRevision, nextRevision, true);
      lostFromRevision = 0;
    }
    sink.created();
    from.fetch();
  }

  /**
   * Tells a member that lags from a new incarnation, by a linearizable read. Only the revision
   * reveals a new incarnation if the former one had no ID, as with etcd.
   */
  private void checkRevision(Incoming from) {
    RangeRequest read =
        RangeRequest.newBuilder().setKey(request.getKey()).setCountOnly(true).build();
    var unused =
        transport
            .calls()
            .callAt(
                from.endpoint,
                KVGrpc.getRangeMethod(),
                read,
                silence.nanos(),
                Status::asRuntimeException)
            .whenComplete(
                (response, failure) ->
                    from.ifOpen(
                        () -> {
                          if (failure != null) {
                            ended(from, Status.fromThrowable(failure));
                          } else if (response.getHeader().getRevision() < seenRevision) {
                            transport
                                .incarnations()
                                .revisionFell(seenRevision, response.getHeader().getRevision());
                          } else {
                            created(from, seenRevision);
                          }
                        }));
  }

  private void ended(Incoming from, Status status) {
    LOG.debug("a stream of a watch ended: {}", status);
    reopen();
    if (!Failures.isRefusal(status)) {
      transport.endpoints.avoid(from.endpoint);
    }
    if (!Failures.isBroken(status)) {
      report(Problem.REFUSED, from, status);
    } else {
      reportIfOverdue(from, status);
    }
  }

  private void reportIfOverdue(Incoming from, Status status) {
    lastCause = Failures.lastCause(lastCause, status);
    if (failures > transport.endpoints.size()
        && platform.clock().nanoTime() - failingSinceNanos >= transport.requestTimeout.toNanos()) {
      report(Problem.UNANSWERED, from, lastCause);
    }
  }

  private void report(Problem problem, Incoming from, Status status) {
    if (!sink.failed(problem, from.endpoint.address(), status)) {
      end();
    }
  }

  /** Fails over if this watch uses a member that other calls found unresponsive. */
  void leave(Endpoint left) {
    Incoming from = incoming;
    if (from != null && from.endpoint.equals(left)) {
      reopen();
      reportIfOverdue(from, Status.DEADLINE_EXCEEDED);
    }
  }

  /** Leaves the stream of the former incarnation. */
  void incarnationChanged() {
    drop();
    open();
  }

  private void reopen() {
    drop();
    platform.after(Backoff.STREAM.pauseNanos(failures++, platform.jitter()), this::open);
  }

  private void drop() {
    Incoming before = incoming;
    incoming = null;
    if (before != null) {
      if (before.isCreated) {
        failingSinceNanos = platform.clock().nanoTime();
        failures = failingSinceNanos - before.createdNanos < Backoff.STEADY_NANOS ? failures : 0;
      }
      before.timer.cancel(false);
      silentStreams.drop(before.call, before.isSilent);
    }
  }

  private void end() {
    isClosed = true;
    drop();
    silentStreams.cancelAll();
    transport.watches.remove(this);
  }

  /** Any thread. */
  public void close() {
    platform
        .owner()
        .execute(
            () -> {
              if (!isClosed) {
                end();
                sink.closed();
              }
            });
  }

  /** Receives the events of one stream, which count only while it is the open one. */
  private final class Incoming extends ClientCall.Listener<WatchResponse> {
    final Endpoint endpoint;
    final ClientCall<WatchRequest, WatchResponse> call;
    Future<?> timer;

    /** The ticks since the last message or probe. */
    int quietTicks;

    /** Whether the sink has a message, so that the stream is not read. */
    boolean isDelivering;

    /** Whether bytes of an incomplete message have arrived since the last tick. */
    final AtomicBoolean isArriving = new AtomicBoolean();

    boolean isProbed;
    boolean isSilent;
    boolean reportsProgress;
    boolean isCreated;
    long createdNanos;

    Incoming(Endpoint endpoint) {
      this.endpoint = endpoint;
      call =
          endpoint
              .channel()
              .newCall(WatchGrpc.getWatchMethod(), WatchProbes.notingArrivals(isArriving));
      timer = platform.after(TICK_NANOS, () -> tick(this));
    }

    void fetch() {
      isDelivering = false;
      call.request(1);
    }

    void ifOpen(Runnable task) {
      platform
          .owner()
          .execute(
              () -> {
                if (this == incoming) {
                  task.run();
                }
              });
    }

    @Override
    public void onMessage(WatchResponse message) {
      isArriving.set(false);
      ifOpen(() -> heard(this, message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ifOpen(() -> ended(this, status));
    }
  }
}
