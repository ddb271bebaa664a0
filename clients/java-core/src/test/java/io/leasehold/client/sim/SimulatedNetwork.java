package io.leasehold.client.sim;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.client.internal.ClientThreads;
import io.leasehold.client.internal.Workers;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.grpc.Network;
import io.leasehold.client.internal.grpc.Platform;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.net.HostResolver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Connects one real client to a {@link SimulatedMember}, and passes each request to a test. */
public final class SimulatedNetwork implements Network {
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  static final CallOptions.Key<Long> TIMEOUT = CallOptions.Key.create("timeout");

  /** The batches of lock requests that were sent. */
  public final List<LockRequests> batches = Collections.synchronizedList(new ArrayList<>());

  public final AtomicInteger lockStreams = new AtomicInteger();

  /** Whether new streams find the lock service. */
  public volatile boolean hasLockService = true;

  /** The status with which a member that has the lock service refuses new streams; OK for none. */
  public volatile Status lockStreamRefusal = Status.OK;

  /** Whether requests for progress are answered, which etcd does not always do. */
  public volatile boolean reportsProgress = true;

  /** The option of the clients that are created from now on. */
  public boolean prefersLeader = true;

  /** How late each response arrives. */
  public volatile Duration latency = Duration.ZERO;

  /** Whether new calls wait for a connection. */
  public volatile boolean isConnecting;

  public final AtomicInteger probes = new AtomicInteger();
  public final AtomicInteger statusCalls = new AtomicInteger();

  /** Runs before a member answers a request for its status. */
  public volatile Consumer<SimulatedCall<?, ?>> beforeStatus = call -> {};

  /** The ID of the leader. The three endpoints have the members 1 to 3. */
  private volatile long leader;

  private final AtomicLong term = new AtomicLong();

  volatile boolean isReady = true;
  final VirtualTime time;
  final Set<SimulatedCall<?, ?>> calls = Collections.synchronizedSet(new LinkedHashSet<>());
  private final SimulatedMember member;
  private final Executor thread;
  private final Consumer<Request> fate;

  public SimulatedNetwork(
      VirtualTime time, SimulatedMember member, Executor thread, Consumer<Request> fate) {
    this.time = time;
    this.member = member;
    this.thread = thread;
    this.fate = fate;
  }

  /** Holds the executors of a client. */
  public record Threads(Executor owner, Executor callbacks, Executor leaseEvents, Executor waiting)
      implements Workers {
    @Override
    public void execute(Runnable task) {
      callbacks.execute(task);
    }

    @Override
    public void close() {}
  }

  /** Creates a client with three endpoints. */
  public ClientContext client(Threads threads, JitterSource jitter, LongSupplier leaseIds) {
    var settings =
        new ClientContext.Settings(
            "simulated",
            "",
            List.of("a:1", "b:1", "c:1"),
            null,
            false,
            null,
            REQUEST_TIMEOUT,
            REQUEST_TIMEOUT,
            new DeadlineRule(0.01),
            null,
            false,
            prefersLeader,
            false);
    return new ClientContext(
        settings,
        new Platform(
            time, jitter, new VirtualOwner(time, threads.owner), this, new ClientThreads()),
        threads,
        leaseIds);
  }

  /** Begins a new term. All members serve the same state at once, whichever leads. */
  public void elect(long memberId) {
    leader = memberId;
    term.incrementAndGet();
  }

  ResponseHeader header(long memberId) {
    return ResponseHeader.newBuilder().setMemberId(memberId).setRaftTerm(term.get()).build();
  }

  void opened(SimulatedCall<?, ?> call) {
    calls.add(call);
    if (call.method.equals(LocksGrpc.getExchangeMethod())) {
      lockStreams.incrementAndGet();
      if (!hasLockService) {
        call.end(Status.UNIMPLEMENTED);
      } else if (!lockStreamRefusal.isOk()) {
        call.end(lockStreamRefusal);
      }
    }
  }

  void sent(SimulatedCall<?, ?> call, Message message) {
    if (isProbe(message)) {
      probes.incrementAndGet();
      answerProbe(call, message);
    } else if (message instanceof WatchRequest watch && watch.hasCancelRequest()) {
      member.cancelWatcher(watch.getCancelRequest().getWatchId());
    } else if (message instanceof StatusRequest) {
      statusCalls.incrementAndGet();
      beforeStatus.accept(call);
      call.send(
          StatusResponse.newBuilder().setHeader(header(call.memberId)).setLeader(leader).build());
    } else if (call.isOpen() && message instanceof LockRequests batch) {
      batches.add(batch);
      batch
          .getRequestsList()
          .forEach(one -> fate.accept(new Request(call, one, member, member.incarnation.get())));
    } else if (call.isOpen()) {
      fate.accept(new Request(call, message, member, member.incarnation.get()));
    }
  }

  private static boolean isProbe(Message message) {
    if (message instanceof WatchRequest watch) {
      WatchCreateRequest create = watch.getCreateRequest();
      return watch.hasProgressRequest()
          || (create.getKey().size() > 1 && create.getKey().equals(create.getRangeEnd()));
    }
    return message instanceof LockRequests batch
        && batch.getRequests(0).hasFollow()
        && batch.getRequests(0).getFollow().getKey().isEmpty();
  }

  private void answerProbe(SimulatedCall<?, ?> call, Message probe) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setWatchId(-1);
    if (probe instanceof LockRequests batch) {
      new Request(call, batch.getRequests(0), member, 0).fail(Status.INVALID_ARGUMENT);
    } else if (((WatchRequest) probe).hasCreateRequest()) {
      call.send(response.setCreated(true).setCanceled(true).build());
    } else if (reportsProgress) {
      call.send(response.build());
    }
  }

  /** Returns the open streams whose method has a name that contains a text. */
  public List<SimulatedCall<?, ?>> streams(String method) {
    return List.copyOf(calls).stream()
        .filter(call -> call.method.getType() != MethodDescriptor.MethodType.UNARY)
        .filter(call -> call.method.getFullMethodName().contains(method))
        .toList();
  }

  /** Sets whether streams take messages. */
  public void setReady(boolean is) {
    isReady = is;
    List.copyOf(calls).forEach(call -> execute(call.listener::onReady));
  }

  /** Ends all calls, as the restart of a member does. */
  public void breakStreams() {
    List.copyOf(calls).forEach(call -> call.end(Status.UNAVAILABLE));
  }

  @Override
  public ManagedChannel connect(
      String address, HostResolver resolver, List<ClientInterceptor> interceptors) {
    return new SimulatedChannel(this, address.charAt(0) - 'a' + 1);
  }

  @Override
  public void begin(ManagedChannel channel, Runnable request) {
    request.run();
  }

  @Override
  public CallOptions within(long nanos) {
    return CallOptions.DEFAULT.withOption(TIMEOUT, nanos);
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public void close() {}
}
