package io.leasehold.client.internal.grpc;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.internal.grpc.ResumedWatch.Problem;
import io.leasehold.client.internal.time.Backoff;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries one or more watches on a gRPC call, probes it, and replaces it when it fails. Ends with
 * its last watch. Confined to the owner thread.
 */
final class WatchStream {
  private static final Logger LOG = LoggerFactory.getLogger(WatchStream.class);
  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A client with very many streams probes each less often. */
  private static final int PROBES_PER_TICK_MAX = 500;

  /** Without it, each response would wait for two switches between threads. */
  private static final int SHARED_READ_AHEAD = 128;

  private final Transport transport;
  private final boolean isShared;
  private final Platform platform;
  private final SilenceLimit silence;
  private final SilentStreams silentStreams = new SilentStreams();
  private final Set<ResumedWatch> watches = new LinkedHashSet<>();

  /** The incarnation that {@link #seenRevision} belongs to. */
  private long incarnation;

  /** The highest revision that a member has reported. */
  private long seenRevision;

  private Status lastCause = Status.DEADLINE_EXCEEDED;
  private int failures;
  private long failingSinceNanos;
  private @Nullable Incoming incoming;

  /** A shared stream reads ahead, since its sinks never make it wait. */
  WatchStream(Transport transport, boolean isShared) {
    this.transport = transport;
    this.isShared = isShared;
    this.platform = transport.platform;
    silence = new SilenceLimit(transport.requestTimeout);
    failingSinceNanos = platform.clock().nanoTime();
  }

  boolean isEmpty() {
    return watches.isEmpty();
  }

  void add(ResumedWatch watch) {
    watches.add(watch);
    if (incoming != null) {
      incoming.watchers.create(watch);
    } else if (watches.size() == 1) {
      transport.watchStreams.add(this);
      open();
    }
  }

  void remove(ResumedWatch watch) {
    watches.remove(watch);
    if (watches.isEmpty()) {
      drop();
      silentStreams.cancelAll();
      transport.watchStreams.remove(this);
    } else if (incoming != null) {
      incoming.watchers.cancel(watch);
    }
  }

  private void open() {
    if (watches.isEmpty() || incoming != null) {
      return;
    }
    if (incarnation != transport.incarnations().moves()) {
      incarnation = transport.incarnations().moves();
      seenRevision = 0;
    }
    Incoming opened = new Incoming(transport.endpoints.current());
    incoming = opened;
    opened.call.start(opened, Headers.requireLeader());
    watches.forEach(opened.watchers::create);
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
      if (from.quietTicks > Math.max(1, transport.watchStreams.size() / PROBES_PER_TICK_MAX)) {
        from.isProbed = true;
        from.quietTicks = 0;
        if (isLeasehold()) {
          from.call.sendMessage(WatchProbes.PROGRESS);
        } else {
          from.watchers.probe(anyKey());
        }
      }
    } else if (from.quietTicks * TICK_NANOS >= silence.nanos()) {
      silence.exceeded();
      from.isSilent = true;
      ended(from, Status.DEADLINE_EXCEEDED);
    } else if (from.isProbed && from.quietTicks == 1 && !from.reportsProgress && isLeasehold()) {
      from.watchers.probe(anyKey());
    }
  }

  /** A progress request crashes older releases of etcd's grpc-proxy, which names no incarnation. */
  private boolean isLeasehold() {
    return transport.incarnations().pin().own().isPresent();
  }

  private ByteString anyKey() {
    return watches.iterator().next().key();
  }

  private void heard(Incoming from, WatchResponse message) {
    if (from.isProbed || !from.isCreated) {
      silence.respondedAfter(from.quietTicks * TICK_NANOS);
    }
    silentStreams.cancelAll();
    from.isProbed = false;
    from.quietTicks = 0;
    long revision = message.getHeader().getRevision();
    ResumedWatch watch = from.watchers.recipientOf(message);
    if (watch == null) {
      from.reportsProgress |= WatchProbes.isProgress(message);
      from.fetch();
    } else if (message.getCompactRevision() != 0) {
      watch.compacted(message.getCompactRevision());
      from.watchers.create(watch);
      from.fetch();
    } else if (message.getCanceled()) {
      canceled(from, watch, message.getCancelReason());
    } else if (!message.getCreated()) {
      seenRevision = Math.max(seenRevision, revision);
      from.isDelivering = true;
      watch.received(message, () -> from.ifOpen(from::fetch));
    } else if (!from.isCreated && revision < seenRevision) {
      checkRevision(from, watch);
    } else {
      created(from, watch, revision);
    }
  }

  private void canceled(Incoming from, ResumedWatch watch, String reason) {
    watch.failed(
        Problem.CANCELED, from.endpoint.address(), Status.CANCELLED.withDescription(reason));
    if (watches.contains(watch)) {
      reopen();
    } else {
      from.ifOpen(from::fetch);
    }
  }

  private void created(Incoming from, ResumedWatch watch, long revision) {
    if (!from.isCreated) {
      lastCause = Status.DEADLINE_EXCEEDED;
      from.isCreated = true;
      from.createdNanos = platform.clock().nanoTime();
      if (isShared) {
        from.call.request(SHARED_READ_AHEAD);
      }
    }
    seenRevision = Math.max(seenRevision, revision);
    if (watches.contains(watch)) {
      watch.created(seenRevision);
    }
    from.fetch();
  }

  /**
   * Tells a member that lags from a new incarnation, by a linearizable read. Only the revision
   * reveals a new incarnation if the former one had no ID, as with etcd.
   */
  private void checkRevision(Incoming from, ResumedWatch watch) {
    RangeRequest read = RangeRequest.newBuilder().setKey(watch.key()).setCountOnly(true).build();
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
                            created(from, watch, seenRevision);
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
    List.copyOf(watches).forEach(watch -> watch.failed(problem, from.endpoint.address(), status));
  }

  /** Fails over if this stream uses a member that other calls found unresponsive. */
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

  /** Receives the events of one call, which count only while it is the open one. */
  private final class Incoming extends ClientCall.Listener<WatchResponse> {
    final Endpoint endpoint;
    final ClientCall<WatchRequest, WatchResponse> call;
    final CallWatchers watchers;
    Future<?> timer;

    /** The ticks since the last message or probe. */
    int quietTicks;

    /** Whether a sink has a message, so that the stream is not read. */
    boolean isDelivering;

    /** Whether bytes of an incomplete message have arrived since the last tick. */
    final AtomicBoolean isArriving = new AtomicBoolean();

    boolean isProbed;
    boolean isSilent;
    boolean reportsProgress;

    /** Whether the member has created a watcher on this call. */
    boolean isCreated;

    long createdNanos;

    Incoming(Endpoint endpoint) {
      this.endpoint = endpoint;
      call =
          endpoint
              .channel()
              .newCall(WatchGrpc.getWatchMethod(), WatchProbes.notingArrivals(isArriving));
      watchers = new CallWatchers(call::sendMessage, WatchStream.this::isLeasehold);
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
