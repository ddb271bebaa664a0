package io.leasehold.client.internal.grpc;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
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
public final class LockExchange implements LockService {
  /** Opens streams to the members, and runs tasks on the network thread. */
  public interface Transport extends Executor {
    /** Starts a stream to the member in use. */
    Link open(ClientCall.Listener<LockResponses> listener);

    /** Adds a listener for the addresses of members that the client leaves. */
    void whenLeft(Consumer<String> listener);

    int members();

    Duration requestTimeout();
  }

  /** Holds a started stream; {@code leave} makes the client use another member. */
  public record Link(
      ClientCall<LockRequests, LockResponses> call, String address, Runnable leave) {}

  private static final Logger LOG = LoggerFactory.getLogger(LockExchange.class);
  private static final String METHOD = "leasehold.v1.Locks/Exchange";

  /** The interval of the one timer that checks all requests and ends a pause. */
  private static final Duration TICK = Duration.ofMillis(100);

  /** Leaves time to try other members within the request timeout. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /** How long the recipes are used before the service is tried again. */
  private static final long UNAVAILABLE_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int BATCH_REQUESTS_MAX = 1024;
  private static final int BATCH_BYTES_MAX = 64 * 1024;

  private final Transport transport;
  private final ClientContext.Owner owner;
  private final MonotonicClock clock;
  private final ClientContext.Histories histories;
  private final Namespace namespace;
  private final DeadlineRule rule;
  private final LongSupplier leaseIds;
  private final OutageLog outage = new OutageLog();
  private final Set<LockCall> unsent = new LinkedHashSet<>();

  /** The calls that the open stream may still answer, by ID, in the order of sending. */
  private final Map<Long, LockCall> sent = new LinkedHashMap<>();

  /** The calls that no member has answered yet, in the order of their deadlines. */
  private final Set<LockCall> unanswered = new LinkedHashSet<>();

  /** Each member's last failure since the last response. */
  private final Map<String, String> problems = new LinkedHashMap<>();

  private volatile long availableNanos;
  private volatile boolean isClosed;
  private @Nullable Stream stream;
  private Status lastFailure = Status.DEADLINE_EXCEEDED;
  private long lastId;
  private int failures;
  private boolean isFlushPlanned;
  private boolean isTickPlanned;

  /** Whether nothing is sent before the next tick. */
  private boolean isPaused;

  public LockExchange(
      Transport transport,
      ClientContext.Owner owner,
      MonotonicClock clock,
      ClientContext.Histories histories,
      Namespace namespace,
      DeadlineRule rule,
      LongSupplier leaseIds) {
    this.transport = transport;
    this.owner = owner;
    this.clock = clock;
    this.histories = histories;
    this.namespace = namespace;
    this.rule = rule;
    this.leaseIds = leaseIds;
    this.availableNanos = clock.nanoTime();
    transport.whenLeft(address -> post(() -> left(address)));
    histories.addListener(() -> post(this::flush));
  }

  @Override
  public boolean isAvailable() {
    return clock.nanoTime() - availableNanos >= 0;
  }

  @Override
  public long newLeaseId() {
    return leaseIds.getAsLong();
  }

  @Override
  public Ticket acquire(Request request) {
    LockTicket ticket = new LockTicket(this, request, namespace, rule);
    if (request.key().name().size() + request.value().size() > BATCH_BYTES_MAX) {
      // A member ends the stream at a message that is too large, with all other requests on it.
      ticket.unsupported();
    } else {
      replace(null, ticket);
    }
    return ticket;
  }

  /** Ends a call, if one is given, and starts another. Any thread. */
  void replace(@Nullable LockCall former, LockCall call) {
    try {
      transport.execute(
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
      transport.execute(task);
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
    } else if (!call.endIfObsolete(histories.moves())) {
      call.deadlineNanos = clock.nanoTime() + transport.requestTimeout().toNanos();
      unanswered.add(call);
      unsent.add(call);
      if (!isFlushPlanned) {
        // Runs after the requests that are already queued for this thread, which join the batch.
        isFlushPlanned = true;
        post(this::flush);
      }
    }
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
    if (stream != null && stream.history != histories.moves()) {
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
    while (!unsent.isEmpty() && open.link.call.isReady()) {
      sendBatch(open);
    }
  }

  private void removeObsolete() {
    long history = histories.moves();
    for (LockCall call : List.copyOf(unsent)) {
      if (call.endIfObsolete(history)) {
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
      if (call.endIfObsolete(histories.moves())) {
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
      to.link.call.sendMessage(batch.build());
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
    from.hasAnswered = true;
    problems.clear();
    outage.answered(from.link.address);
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
    if (Failures.isOverloaded(status) || (call.isQueued() && Failures.isOverRequestLimit(status))) {
      // Overload. A new stream would add to it, because it repeats all requests.
      note(from, status);
      acknowledge(from, call);
      detach(call);
      unsent.add(call);
      isPaused = true;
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
    LOG.debug("the stream of locks to {} ended: {}", from.link.address, status);
    Status.Code code = status.getCode();
    if (code == Status.Code.UNIMPLEMENTED && !from.hasAnswered) {
      sent.values().forEach(call -> acknowledge(from, call));
    }
    drop();
    boolean isBroken = status.isOk() || code == Status.Code.UNKNOWN || Failures.isTransient(status);
    if (!isBroken && !from.hasAnswered) {
      // The recipes work without the service, or else report why the client is refused.
      availableNanos = clock.nanoTime() + UNAVAILABLE_NANOS;
      removeAll().forEach(LockCall::unsupported);
    } else if (!unsent.isEmpty()) {
      note(from, status);
      from.link.leave.run();
      // Each member is tried once without delay.
      isPaused = ++failures >= transport.members();
      flush();
    }
  }

  private void note(Stream from, Status status) {
    lastFailure = status;
    problems.put(from.link.address, Failures.text(status));
  }

  /** Fails over if the stream uses a member that other calls found unresponsive. */
  private void left(String address) {
    if (stream != null && stream.link.address.equals(address)) {
      drop();
      flush();
    }
  }

  /** Closes the stream, and queues its calls for the next one in their order. */
  private void drop() {
    List<LockCall> again = new ArrayList<>(sent.values());
    again.forEach(this::detach);
    again.addAll(unsent);
    unsent.clear();
    unsent.addAll(again);
    if (stream != null) {
      stream.link.call.cancel("no longer needed", null);
      stream = null;
    }
  }

  private List<LockCall> removeAll() {
    List<LockCall> all = List.copyOf(unsent);
    unsent.clear();
    unanswered.clear();
    return all;
  }

  private void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      var unused = owner.executeAt(clock.nanoTime() + TICK.toNanos(), () -> post(this::tick));
    }
  }

  private void tick() {
    isTickPlanned = false;
    isPaused = false;
    Stream open = stream;
    if (open != null && open.hasAnswered) {
      failures = 0;
    }
    if (open != null && (open.awaited > 0 || !unsent.isEmpty())) {
      planTick();
      // Counted in ticks, so that a pause of this process is not taken for silence.
      long silenceNanos = ++open.silentTicks * TICK.toNanos();
      if (silenceNanos >= Math.min(SILENCE_MAX.toNanos(), transport.requestTimeout().toNanos())) {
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
      LeaseholdException failure =
          Failures.outOfTime(METHOD, call.isInDoubt || call.isAwaited, problems, lastFailure);
      outage.unanswered(String.valueOf(failure.getMessage()));
      if (!call.outlastsOutages()) {
        remove(call);
        call.failed(failure);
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
    final long history = histories.moves();
    final Link link = transport.open(this);

    /** The number of calls that wait for a first response. */
    int awaited;

    int silentTicks;
    boolean hasAnswered;

    Stream() {
      link.call.request(Integer.MAX_VALUE);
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
            silentTicks = 0;
            message.getResponsesList().forEach(response -> received(this, response));
          });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ifOpen(() -> ended(this, status));
    }
  }
}
