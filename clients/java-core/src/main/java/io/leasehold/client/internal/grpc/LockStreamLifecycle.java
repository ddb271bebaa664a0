package io.leasehold.client.internal.grpc;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.time.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens the streams of a {@link LockExchange}, probes them, reports their silence, and backs off
 * between failures.
 *
 * <p>At most one stream is current. Confined to the network thread.
 */
final class LockStreamLifecycle {
  /** Receives the events of the current stream. */
  interface Listener {
    boolean hasUnsent();

    /** Requests may be sent again. */
    void writable();

    void received(LockStream from, LockResponse response);

    /**
     * The stream has ended or is silent. A call of {@link LockStreamLifecycle#drop} must follow.
     */
    void ended(LockStream from, Status status);

    /** Called at each tick of the timer, which runs while requests are open. */
    void tick();
  }

  /** The interval of the one timer that checks all requests. */
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * If the leader hangs, its followers know a successor sooner than the usual limit of silence
   * ends.
   */
  private static final long LEADER_SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * Follows no key, which a member rejects at once and without a log entry. No call has its ID. A
   * ping would prove nothing, since a proxy answers it.
   */
  private static final LockRequests PROBE =
      LockRequests.newBuilder()
          .addRequests(LockRequest.newBuilder().setFollow(FollowedLock.getDefaultInstance()))
          .build();

  private final Transport transport;
  private final Platform platform;
  private final Listener listener;
  private final SilenceLimit silence;
  private final SilentStreams silentStreams = new SilentStreams();

  /** Null if the stream stays with the client's other calls. */
  private final @Nullable LeaderSearch search;

  /** The leader's endpoint, while the current stream's last responses are awaited before a move. */
  private @Nullable Endpoint destination;

  private @Nullable LockStream current;
  private int failures;
  private int pauses;
  private long problemNanos;
  private boolean isPaused;
  private boolean isTickPlanned;
  private boolean isProbePlanned;

  LockStreamLifecycle(Transport transport, boolean prefersLeader, Listener listener) {
    this.transport = transport;
    this.platform = transport.platform;
    this.listener = listener;
    this.silence = new SilenceLimit(transport.requestTimeout);
    this.search = prefersLeader ? new LeaderSearch(transport, this::moveTo) : null;
  }

  @Nullable LockStream current() {
    return current;
  }

  void countAcquire() {
    if (search != null) {
      search.countAcquire();
    }
  }

  private void moveTo(Endpoint leader) {
    destination = leader;
    listener.writable();
  }

  /** Returns whether the current stream must be replaced although it works. */
  boolean isOutdated() {
    if (current == null) {
      return false;
    }
    boolean canMove = destination != null && !current.owesResponse();
    return canMove || current.incarnation != transport.incarnations().moves();
  }

  /**
   * Returns the stream for waiting requests, and opens it if needed; null during a back-off or
   * before a move.
   */
  @Nullable LockStream forSending() {
    planTick();
    if (isPaused) {
      return null;
    }
    if (current == null) {
      open();
    }
    return destination == null ? current : null;
  }

  private void open() {
    Endpoint usual = transport.endpoints.current();
    Endpoint endpoint = Objects.requireNonNullElse(destination, usual);
    destination = null;
    LockStream stream =
        new LockStream(endpoint, transport.incarnations().moves(), !endpoint.equals(usual));
    current = stream;
    // The stream grants leases, so it describes their holder.
    Metadata headers = transport.holder.metadata();
    headers.merge(Headers.requireLeader());
    stream.call.start(new Events(stream), headers);
    stream.call.request(Integer.MAX_VALUE);
  }

  void send(LockStream stream, LockRequests batch) {
    stream.call.sendMessage(batch);
    planProbe();
  }

  /** Closes the current stream, and returns its calls in the order of sending. */
  List<LockCall> drop() {
    LockStream stream = current;
    if (stream == null) {
      return List.of();
    }
    current = null;
    List<LockCall> calls = stream.calls();
    calls.forEach(stream::detach);
    silentStreams.drop(stream.call, stream.isSilent);
    return calls;
  }

  /** Counts a failed stream. Each member is tried once before the first pause. */
  void countFailure() {
    destination = null;
    noteProblem();
    if (++failures >= transport.endpoints.size()) {
      pause();
    }
  }

  /** Sends nothing until a back-off has passed. */
  void pause() {
    noteProblem();
    planTick();
    if (!isPaused) {
      isPaused = true;
      platform.postAfter(Backoff.LOCK_STREAM.pauseNanos(pauses++, platform.jitter()), this::resume);
    }
  }

  private void resume() {
    isPaused = false;
    listener.writable();
  }

  /** Resets the back-off if the last problem is long ago. */
  private void noteProblem() {
    long now = platform.clock().nanoTime();
    if (now - problemNanos > Backoff.STEADY_NANOS) {
      failures = 0;
      pauses = 0;
    }
    problemNanos = now;
  }

  private void planProbe() {
    if (!isProbePlanned) {
      isProbePlanned = true;
      platform.postAfter(PROBE_INTERVAL.toNanos(), this::probe);
    }
  }

  /** Asks for a response while holders or waiters depend on a stream that owes none. */
  private void probe() {
    isProbePlanned = false;
    LockStream stream = current;
    if (stream == null || !stream.hasCalls()) {
      return;
    }
    planProbe();
    if (!stream.owesResponse() && !stream.isProbed) {
      stream.isProbed = true;
      stream.call.sendMessage(PROBE);
      planTick();
    }
  }

  private void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      platform.postAfter(TICK.toNanos(), this::tick);
    }
  }

  private void tick() {
    isTickPlanned = false;
    if (current != null) {
      checkSilence(current);
    }
    listener.tick();
  }

  private void checkSilence(LockStream stream) {
    boolean hasRequests = stream.owesResponse() || listener.hasUnsent();
    if (!hasRequests && !stream.isProbed) {
      return;
    }
    planTick();
    // Counted in ticks, so that a pause of this process is not taken for silence.
    long silenceNanos = ++stream.silentTicks * TICK.toNanos();
    long limitNanos = stream.hasMoved ? LEADER_SILENCE_NANOS : silence.nanos();
    if (silenceNanos >= limitNanos
        || (hasRequests && silenceNanos >= transport.requestTimeout.toNanos())) {
      if (!stream.hasMoved) {
        silence.exceeded();
      }
      stream.isSilent = true;
      listener.ended(stream, Status.DEADLINE_EXCEEDED.withDescription("no response in time"));
    }
  }

  private void received(LockStream stream, LockResponses message) {
    silence.respondedAfter(stream.silentTicks * TICK.toNanos());
    silentStreams.cancelAll();
    stream.silentTicks = 0;
    stream.isProbed = false;
    if (search != null) {
      search.responded(message.getHeader());
    }
    message.getResponsesList().forEach(response -> listener.received(stream, response));
    if (destination != null) {
      listener.writable();
    }
  }

  /** Receives gRPC's events of one stream, which count only while it is the current one. */
  private final class Events extends ClientCall.Listener<LockResponses> {
    private final LockStream stream;

    Events(LockStream stream) {
      this.stream = stream;
    }

    private void ifCurrent(Runnable task) {
      platform.post(
          () -> {
            if (stream.equals(current)) {
              task.run();
            }
          });
    }

    @Override
    public void onReady() {
      ifCurrent(listener::writable);
    }

    @Override
    public void onMessage(LockResponses message) {
      ifCurrent(() -> received(stream, message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ifCurrent(() -> listener.ended(stream, status));
    }
  }
}
