package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.protocol.LockProtocol.Request;
import io.leasehold.client.internal.protocol.LockProtocol.Ticket;
import io.leasehold.client.internal.time.Backoff;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries all acquires and releases of a client on one stream, in batches, and repeats them on
 * another member when the stream fails or is silent.
 *
 * <p>State is confined to the network thread, so a request changes threads once in each direction.
 * Each sending has an ID of its own, so only responses to the latest attempt are heeded.
 */
public final class LockExchange implements LockProtocol.Service {

  private static final Logger LOG = LoggerFactory.getLogger(LockExchange.class);
  private static final String METHOD = "leasehold.v1.Locks/Exchange";

  /** The interval of the one timer that checks all requests. */
  private static final Duration TICK = Duration.ofMillis(100);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * Follows no key, which a member rejects at once and without a log entry. No call has its ID. A
   * ping would prove nothing, since a proxy answers it.
   */
  private static final LockRequests PROBE =
      LockRequests.newBuilder()
          .addRequests(LockRequest.newBuilder().setFollow(FollowedLock.getDefaultInstance()))
          .build();

  /** How long the recipes are used before the service is tried again. */
  private static final long UNAVAILABLE_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int BATCH_REQUESTS_MAX = 1024;
  private static final int BATCH_BYTES_MAX = 64 * 1024;

  private final Transport transport;
  private final Platform platform;
  private final MonotonicClock clock;
  private final IncarnationTracker incarnations;
  private final Namespace namespace;
  private final DeadlineRule rule;
  private final LongSupplier leaseIds;
  private final SilenceLimit silence;
  private final SilentStreams silentStreams = new SilentStreams();
  private final AtomicLong acquires = new AtomicLong();

  private final Set<LockCall> unsent = new LinkedHashSet<>();

  /** The calls that the open stream may still answer, by ID, in the order of sending. */
  private final Map<Long, LockCall> sent = new LinkedHashMap<>();

  /** The calls that wait for a response, in the order of their deadlines. */
  private final Set<LockCall> unanswered = new LinkedHashSet<>();

  /** Each member's last failure since the last response. */
  private final Map<String, Status> problems = new LinkedHashMap<>();

  /** The latest of the problems, for other threads; empty if there is none. */
  private volatile String problem = "";

  private volatile long availableNanos;
  private volatile boolean isClosed;
  private @Nullable Stream stream;
  private String lastAddress = "";
  private int pauses;
  private long problemNanos;
  private long lastId;
  private int failures;
  private boolean isFlushPlanned;
  private boolean isTickPlanned;
  private boolean isProbePlanned;

  /** The highest {@link LockCall#order} that has had a response. */
  private volatile long answeredOrder;

  /** Whether nothing is sent until a back-off has passed. */
  private boolean isPaused;

  public LockExchange(
      Transport transport, Namespace namespace, DeadlineRule rule, LongSupplier leaseIds) {
    this.transport = transport;
    this.platform = transport.platform;
    this.clock = platform.clock();
    this.incarnations = transport.incarnations();
    this.namespace = namespace;
    this.rule = rule;
    this.leaseIds = leaseIds;
    this.silence = new SilenceLimit(transport.requestTimeout);
    this.availableNanos = clock.nanoTime();
    transport.endpoints.whenFailed(endpoint -> post(() -> left(endpoint)));
    incarnations.addListener(() -> post(this::flush));
  }

  @Override
  public boolean isAvailable() {
    return clock.nanoTime() - availableNanos >= 0;
  }

  @Override
  public String problem() {
    return problem;
  }

  @Override
  public long newLeaseId() {
    return leaseIds.getAsLong();
  }

  @Override
  public Ticket acquire(Request request, Listener listener) {
    LockTicket ticket = new LockTicket(this, request, listener, namespace, rule);
    ticket.order = acquires.incrementAndGet();
    if (request.key().size() + request.lock().value().size() > BATCH_BYTES_MAX) {
      // A member ends the stream at a message that is too large, with all other requests on it.
      ticket.unsupported();
    } else {
      replace(null, ticket);
    }
    return ticket;
  }

  /** As {@link Ticket#backlog}. Any thread. */
  long backlog(LockCall call) {
    return Math.max(0, call.order - answeredOrder);
  }

  /** Ends a call, if one is given, and starts another unless that is under way. Any thread. */
  void replace(@Nullable LockCall former, LockCall call) {
    try {
      platform
          .network()
          .execute(
              () -> {
                if (former != null) {
                  remove(former);
                }
                add(call);
              });
    } catch (RejectedExecutionException e) {
      call.failed(closed());
    }
  }

  private void post(Runnable task) {
    try {
      platform.network().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.trace("the client is closed", e);
    }
  }

  private static LeaseholdException closed() {
    return new UnavailableException("the client is closed", null);
  }

  private void add(LockCall call) {
    if (isClosed) {
      call.failed(closed());
    } else if (call.id == 0 && !call.endIfObsolete(incarnations.moves())) {
      enqueue(call);
      if (!isFlushPlanned) {
        // Runs after the requests that are already queued for this thread, which join the batch.
        isFlushPlanned = true;
        post(this::flush);
      }
    }
  }

  private void enqueue(LockCall call) {
    if (unanswered.add(call)) {
      call.deadlineNanos = clock.nanoTime() + transport.requestTimeout.toNanos();
    }
    unsent.add(call);
  }

  /** Resets the back-off if the last problem is long ago. */
  private void noteProblem() {
    long now = clock.nanoTime();
    if (now - problemNanos > Backoff.STEADY_NANOS) {
      failures = 0;
      pauses = 0;
    }
    problemNanos = now;
  }

  private void pause() {
    noteProblem();
    if (!isPaused) {
      isPaused = true;
      long nanos = Backoff.LOCK_STREAM.pauseNanos(pauses++, platform.jitter());
      var unused = platform.after(nanos, () -> post(this::resume));
    }
  }

  private void resume() {
    isPaused = false;
    flush();
  }

  private void remove(LockCall call) {
    detach(call);
    unsent.remove(call);
    unanswered.remove(call);
  }

  /** Stops listening for the responses to a call's latest sending. */
  private void detach(LockCall call) {
    if (call.isAwaited && stream != null) {
      stream.awaited--;
    }
    call.isInDoubt |= call.isAwaited;
    call.isAwaited = false;
    sent.remove(call.id);
    call.id = 0;
  }

  private void flush() {
    isFlushPlanned = false;
    if (stream != null && stream.incarnation != incarnations.moves()) {
      drop();
    }
    if (stream == null) {
      removeObsolete();
    }
    if (unsent.isEmpty()) {
      return;
    }
    planTick();
    if (isPaused) {
      return;
    }
    Stream open = stream;
    if (open == null) {
      open = new Stream();
      stream = open;
    }
    // A request that has not left can have no effect, and the TTL of its lease has not begun.
    while (!unsent.isEmpty() && open.call.isReady()) {
      sendBatch(open);
    }
  }

  private void removeObsolete() {
    long incarnation = incarnations.moves();
    for (LockCall call : List.copyOf(unsent)) {
      if (call.endIfObsolete(incarnation)) {
        remove(call);
      }
    }
  }

  private void sendBatch(Stream to) {
    LockRequests.Builder batch = LockRequests.newBuilder();
    long now = clock.nanoTime();
    int bytes = 0;
    while (!unsent.isEmpty()
        && batch.getRequestsCount() < BATCH_REQUESTS_MAX
        && bytes < BATCH_BYTES_MAX) {
      LockCall call = unsent.iterator().next();
      if (call.endIfObsolete(incarnations.moves())) {
        remove(call);
        continue;
      }
      unsent.remove(call);
      call.id = ++lastId;
      call.isAwaited = true;
      to.awaited++;
      sent.put(call.id, call);
      LockRequest request = call.next(call.id, now).setId(call.id).build();
      bytes += request.getSerializedSize();
      batch.addRequests(request);
    }
    if (batch.getRequestsCount() > 0) {
      to.call.sendMessage(batch.build());
      planProbe();
    }
  }

  private void received(Stream from, LockResponse response) {
    LockCall call = sent.get(response.getId());
    if (call == null) {
      return;
    }
    if (response.getErrorCode() != 0) {
      Status status = Status.fromCodeValue(response.getErrorCode());
      rejected(from, call, status.withDescription(response.getError()));
      return;
    }
    if (!from.hasAnswered) {
      from.hasAnswered = true;
      availableNanos = clock.nanoTime();
    }
    problems.clear();
    problem = "";
    if (call.order > answeredOrder) {
      answeredOrder = call.order;
    }
    transport.outage.answered(from.endpoint.address());
    acknowledge(from, call);
    unanswered.remove(call);
    if (!call.isOpenAfter(response.getStatus().getState())) {
      detach(call);
    }
    call.answered(response.getStatus());
  }

  /** Notes that the effect of a call's latest sending is known. */
  private static void acknowledge(Stream on, LockCall call) {
    if (call.isAwaited) {
      call.isAwaited = false;
      on.awaited--;
    }
  }

  private void rejected(Stream from, LockCall call, Status status) {
    Status.Code code = status.getCode();
    if (Failures.isOverloaded(status) || (call.hasKey() && Failures.isOverRequestLimit(status))) {
      // Overload. A new stream would add to it, because it repeats all requests.
      note(from, status);
      acknowledge(from, call);
      detach(call);
      enqueue(call);
      pause();
      planTick();
    } else if (code == Status.Code.UNAUTHENTICATED || !Failures.isRefusal(status)) {
      ended(from, status);
    } else {
      acknowledge(from, call);
      remove(call);
      if (code == Status.Code.UNIMPLEMENTED) {
        availableNanos = clock.nanoTime() + UNAVAILABLE_NANOS;
      }
      // The recipes accept more than the service, such as an empty name.
      if (code == Status.Code.UNIMPLEMENTED || code == Status.Code.INVALID_ARGUMENT) {
        call.unsupported();
      } else {
        call.failed(Failures.refusal(status));
      }
    }
  }

  private void ended(Stream from, Status status) {
    LOG.debug("the stream of locks to {} ended: {}", from.endpoint.address(), status);
    Status.Code code = status.getCode();
    if (code == Status.Code.UNIMPLEMENTED && !from.hasAnswered) {
      sent.values().forEach(call -> acknowledge(from, call));
    }
    // A proxy also closes idle streams.
    boolean hasMemberFailed = from.awaited > 0;
    drop();
    boolean isRefused = !Failures.isBroken(status) && !from.hasAnswered;
    if (isRefused && code == Status.Code.UNAUTHENTICATED && Failures.isInOwnWords(status)) {
      removeAll().forEach(call -> call.failed(Failures.refusal(status)));
    } else if (isRefused) {
      // The recipes work without the service, or else report why the client is refused.
      availableNanos = clock.nanoTime() + UNAVAILABLE_NANOS;
      removeAll().forEach(LockCall::unsupported);
    } else if (!unsent.isEmpty()) {
      note(from, status);
      if (hasMemberFailed) {
        transport.endpoints.leave(from.endpoint);
      } else {
        transport.endpoints.avoid(from.endpoint);
      }
      failOver();
    }
  }

  /** Tries each member once without delay. */
  private void failOver() {
    noteProblem();
    if (++failures >= transport.endpoints.size()) {
      pause();
    }
    flush();
  }

  private void note(Stream from, Status status) {
    lastAddress = from.endpoint.address();
    problem =
        lastAddress
            + ": "
            + Failures.text(problems.merge(lastAddress, status, Failures::lastCause));
  }

  /** Fails over if the stream uses a member that other calls found unresponsive. */
  private void left(Endpoint endpoint) {
    if (stream != null && stream.endpoint.equals(endpoint)) {
      drop();
      failOver();
    }
  }

  /** Closes the stream, and queues its calls for the next one in their order. */
  private void drop() {
    List<LockCall> again = new ArrayList<>(sent.values());
    again.forEach(this::detach);
    again.addAll(unsent);
    unsent.clear();
    again.forEach(this::enqueue);
    if (stream != null) {
      silentStreams.drop(stream.call, stream.isSilent);
      stream = null;
    }
  }

  private List<LockCall> removeAll() {
    List<LockCall> all = List.copyOf(unsent);
    unsent.clear();
    unanswered.clear();
    return all;
  }

  private void planProbe() {
    if (!isProbePlanned) {
      isProbePlanned = true;
      var unused = platform.after(PROBE_INTERVAL.toNanos(), () -> post(this::probe));
    }
  }

  /** Asks for a response while holders or waiters depend on a stream that owes none. */
  private void probe() {
    isProbePlanned = false;
    Stream open = stream;
    if (open == null || sent.isEmpty()) {
      return;
    }
    planProbe();
    if (open.awaited == 0 && !open.isProbed) {
      open.isProbed = true;
      open.call.sendMessage(PROBE);
      planTick();
    }
  }

  private void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      var unused = platform.after(TICK.toNanos(), () -> post(this::tick));
    }
  }

  private void tick() {
    isTickPlanned = false;
    Stream open = stream;

    boolean hasRequests = open != null && (open.awaited > 0 || !unsent.isEmpty());
    if (open != null && (hasRequests || open.isProbed)) {
      planTick();
      // Counted in ticks, so that a pause of this process is not taken for silence.
      long silenceNanos = ++open.silentTicks * TICK.toNanos();
      if (silenceNanos >= silence.nanos()
          || (hasRequests && silenceNanos >= transport.requestTimeout.toNanos())) {
        silence.exceeded();
        open.isSilent = true;
        ended(open, Status.DEADLINE_EXCEEDED.withDescription("no response in time"));
      }
    }
    expire(clock.nanoTime());
    flush();
  }

  private void expire(long now) {
    while (!unanswered.isEmpty() && now - unanswered.iterator().next().deadlineNanos >= 0) {
      LockCall call = unanswered.iterator().next();
      unanswered.remove(call);
      boolean isInDoubt = call.isInDoubt || call.isAwaited;
      CallFailure failure =
          new CallFailure(
              isInDoubt ? CallFailure.Kind.TIMED_OUT_IN_DOUBT : CallFailure.Kind.TIMED_OUT,
              METHOD,
              lastAddress,
              problems);
      transport.outage.unanswered(Failures.outOfTime(failure));
      if (call.hasKey()) {
        call.overdue(Failures.exception(failure));
      } else {
        remove(call);
        call.failed(Failures.exception(failure));
      }
    }
  }

  /** Fails all requests, now and later. Call it while the network thread still runs. */
  public void close() {
    isClosed = true;
    post(
        () -> {
          drop();
          removeAll().forEach(call -> call.failed(closed()));
        });
  }

  /** Receives the events of one stream, which count only while it is the open one. */
  private final class Stream extends ClientCall.Listener<LockResponses> {
    final long incarnation = incarnations.moves();
    final Endpoint endpoint = transport.endpoints.current();
    final ClientCall<LockRequests, LockResponses> call =
        endpoint.channel().newCall(LocksGrpc.getExchangeMethod(), CallOptions.DEFAULT);

    /** The number of calls that wait for a first response. */
    int awaited;

    int silentTicks;
    boolean hasAnswered;
    boolean isProbed;
    boolean isSilent;

    Stream() {
      // The stream grants leases, so it describes their holder.
      Metadata headers = transport.holder.metadata();
      headers.merge(Headers.requireLeader());
      call.start(this, headers);
      call.request(Integer.MAX_VALUE);
    }

    private void ifOpen(Runnable task) {
      post(
          () -> {
            if (this == stream) {
              task.run();
            }
          });
    }

    @Override
    public void onReady() {
      ifOpen(LockExchange.this::flush);
    }

    @Override
    public void onMessage(LockResponses message) {
      ifOpen(
          () -> {
            silence.respondedAfter(silentTicks * TICK.toNanos());
            silentStreams.cancelAll();
            silentTicks = 0;
            isProbed = false;
            message.getResponsesList().forEach(response -> received(this, response));
          });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ifOpen(() -> ended(this, status));
    }
  }
}
