package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.protocol.LockProtocol.Request;
import io.leasehold.client.internal.protocol.LockProtocol.Ticket;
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
  private final LockStreamLifecycle streams;
  private final AtomicLong acquires = new AtomicLong();

  private final Set<LockCall> unsent = new LinkedHashSet<>();

  /** The calls that wait for a response, in the order of their deadlines. */
  private final Set<LockCall> unanswered = new LinkedHashSet<>();

  /** Each member's last failure since the last response. */
  private final Map<String, Status> problems = new LinkedHashMap<>();

  /** The latest of the problems, for other threads; empty if there is none. */
  private volatile String problem = "";

  private volatile long availableNanos;
  private volatile boolean isClosed;
  private String lastAddress = "";
  private long lastId;
  private boolean isFlushPlanned;

  /** The highest {@link LockCall#order} that has had a response. */
  private volatile long answeredOrder;

  public LockExchange(
      Transport transport,
      Namespace namespace,
      DeadlineRule rule,
      LongSupplier leaseIds,
      boolean prefersLeader) {
    this.transport = transport;
    this.platform = transport.platform;
    this.clock = platform.clock();
    this.incarnations = transport.incarnations();
    this.namespace = namespace;
    this.rule = rule;
    this.leaseIds = leaseIds;
    this.streams = new LockStreamLifecycle(transport, prefersLeader, new StreamEvents());
    this.availableNanos = clock.nanoTime();
    transport.endpoints.whenFailed(endpoint -> platform.post(() -> left(endpoint)));
    incarnations.addListener(() -> platform.post(this::flush));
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

  private static LeaseholdException closed() {
    return new UnavailableException("the client is closed", null);
  }

  private void add(LockCall call) {
    if (isClosed) {
      call.failed(closed());
    } else if (call.id == 0 && !call.endIfObsolete(incarnations.moves())) {
      enqueue(call);
      if (call.order != 0 && !call.hasKey()) {
        streams.countAcquire();
      }
      if (!isFlushPlanned) {
        // Runs after the requests that are already queued for this thread, which join the batch.
        isFlushPlanned = true;
        platform.post(this::flush);
      }
    }
  }

  private void enqueue(LockCall call) {
    if (unanswered.add(call)) {
      call.deadlineNanos = clock.nanoTime() + transport.requestTimeout.toNanos();
    }
    unsent.add(call);
  }

  private void remove(LockCall call) {
    LockStream stream = streams.current();
    if (stream != null) {
      stream.detach(call);
    }
    unsent.remove(call);
    unanswered.remove(call);
  }

  private void flush() {
    isFlushPlanned = false;
    if (streams.isOutdated()) {
      drop();
    }
    if (streams.current() == null) {
      removeObsolete();
    }
    LockStream open = unsent.isEmpty() ? null : streams.forSending();
    if (open == null) {
      return;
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

  private void sendBatch(LockStream to) {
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
      to.attach(call, ++lastId);
      LockRequest request = call.next(call.id, now).setId(call.id).build();
      bytes += request.getSerializedSize();
      batch.addRequests(request);
    }
    if (batch.getRequestsCount() > 0) {
      streams.send(to, batch.build());
    }
  }

  private void received(LockStream from, LockResponse response) {
    LockCall call = from.find(response.getId());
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
    from.acknowledge(call);
    unanswered.remove(call);
    if (!call.isOpenAfter(response.getStatus().getState())) {
      from.detach(call);
    }
    call.answered(response.getStatus());
  }

  private void rejected(LockStream from, LockCall call, Status status) {
    Status.Code code = status.getCode();
    if (Failures.isOverloaded(status) || (call.hasKey() && Failures.isOverRequestLimit(status))) {
      // Overload. A new stream would add to it, because it repeats all requests.
      note(from, status);
      from.acknowledge(call);
      from.detach(call);
      enqueue(call);
      streams.pause();
    } else if (code == Status.Code.UNAUTHENTICATED || !Failures.isRefusal(status)) {
      ended(from, status);
    } else {
      from.acknowledge(call);
      remove(call);
      call.failed(Failures.refusal(status));
    }
  }

  private void ended(LockStream from, Status status) {
    LOG.debug("the stream of locks to {} ended: {}", from.endpoint.address(), status);
    if (status.getCode() == Status.Code.UNIMPLEMENTED && !from.hasAnswered) {
      from.calls().forEach(from::acknowledge);
    }
    // A proxy also closes idle streams.
    boolean hasMemberFailed = from.owesResponse();
    drop();
    // If the leader refuses a stream that has moved, the usual member still serves it.
    boolean isRefused = !Failures.isBroken(status) && !from.hasAnswered && !from.hasMoved;
    if (isRefused && status.getCode() == Status.Code.UNIMPLEMENTED) {
      availableNanos = clock.nanoTime() + UNAVAILABLE_NANOS;
      removeAll().forEach(LockCall::unsupported);
    } else if (isRefused) {
      removeAll().forEach(call -> call.failed(Failures.refusal(status)));
    } else if (!unsent.isEmpty()) {
      note(from, status);
      transport.endpoints.note(from.endpoint, status);
      if (hasMemberFailed) {
        transport.endpoints.leave(from.endpoint);
      } else {
        transport.endpoints.avoid(from.endpoint);
      }
      failOver();
    }
  }

  private void failOver() {
    streams.countFailure();
    flush();
  }

  private void note(LockStream from, Status status) {
    lastAddress = from.endpoint.address();
    problem =
        lastAddress
            + ": "
            + Failures.text(problems.merge(lastAddress, status, Failures::lastCause));
  }

  /** Fails over if the stream uses a member that other calls found unresponsive. */
  private void left(Endpoint endpoint) {
    LockStream stream = streams.current();
    if (stream != null && stream.endpoint.equals(endpoint)) {
      drop();
      failOver();
    }
  }

  /** Closes the stream, and queues its calls for the next one in their order. */
  private void drop() {
    List<LockCall> again = new ArrayList<>(streams.drop());
    again.addAll(unsent);
    unsent.clear();
    again.forEach(this::enqueue);
  }

  private List<LockCall> removeAll() {
    List<LockCall> all = List.copyOf(unsent);
    unsent.clear();
    unanswered.clear();
    return all;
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
    platform.post(
        () -> {
          drop();
          removeAll().forEach(call -> call.failed(closed()));
        });
  }

  private final class StreamEvents implements LockStreamLifecycle.Listener {
    @Override
    public boolean hasUnsent() {
      return !unsent.isEmpty();
    }

    @Override
    public void writable() {
      flush();
    }

    @Override
    public void received(LockStream from, LockResponse response) {
      LockExchange.this.received(from, response);
    }

    @Override
    public void ended(LockStream from, Status status) {
      LockExchange.this.ended(from, status);
    }

    @Override
    public void tick() {
      expire(clock.nanoTime());
      flush();
    }
  }
}
