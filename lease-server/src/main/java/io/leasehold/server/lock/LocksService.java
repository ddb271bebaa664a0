package io.leasehold.server.lock;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.command.Command;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.lease.HolderInterceptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves {@code leasehold.v1.Locks}, whose locks are decided in the log. Any thread; nothing
 * blocks.
 */
public final class LocksService extends LocksGrpc.LocksImplBase {
  private static final Status REPLACED =
      Status.ABORTED.withDescription("leasehold: another stream has taken this ID");

  private record StreamName(String user, long id) {}

  private final LockContext context;
  private final ServerEventLoops loops;
  private final LockRelay relay;
  private final Map<StreamName, LockStream> followers = new ConcurrentHashMap<>();

  public LocksService(LockContext context, ServerEventLoops loops, LockRelay relay) {
    this.context = context;
    this.loops = loops;
    this.relay = relay;
  }

  boolean hasStream(String user, long id) {
    return followers.containsKey(new StreamName(user, id));
  }

  private boolean isElsewhere(long stream) {
    return stream != 0 && !hasStream(Caller.current().user(), stream);
  }

  <T> PendingCall<T> pending(StreamObserver<T> observer) {
    return new PendingCall<>((ServerCallStreamObserver<T>) observer, context.openStreams());
  }

  @Override
  public void acquire(AcquireRequest request, StreamObserver<LockStatus> observer) {
    PendingCall<LockStatus> call = pending(observer);
    if (isElsewhere(request.getStream())) {
      relay.acquire(request, call);
    } else {
      acquireHere(request, call, Function.identity());
    }
  }

  /** Serves an authorized acquire, in its client's context. */
  <T> void acquireHere(
      AcquireRequest request, PendingCall<T> pending, Function<LockStatus, T> response) {
    Call<T> call = new Call<>(pending, response);
    Caller caller = Caller.current();
    LockStream stream =
        request.getStream() == 0
            ? null
            : followers.get(new StreamName(caller.user(), request.getStream()));
    Command.Acquire command =
        context.proposer().check(request, HolderInterceptor.current(), stream != null, call);
    if (command == null) {
      return;
    } else if (stream == null && request.getStream() != 0) {
      call.pending.fail(EtcdError.NO_LOCK_STREAM.status());
      return;
    } else if (stream != null && !stream.hasRoom()) {
      call.pending.fail(EtcdError.TOO_MANY_REQUESTS.status());
      return;
    }
    Acquisition acquisition =
        new Acquisition(
            context, caller, command, request, call, stream == null ? null : stream.new Request(0));
    if (request.getAttempt() == 0) {
      call.missed = acquisition::abandon;
      call.pending.onGivenUp(call.missed);
    }
    acquisition.begin();
  }

  @Override
  public void release(ReleaseRequest request, StreamObserver<LockStatus> observer) {
    Call<LockStatus> call = new Call<>(pending(observer), Function.identity());
    context.proposer().release(Caller.current(), request, call);
  }

  @Override
  public void batch(LockRequests batch, StreamObserver<LockResponses> observer) {
    PendingCall<LockResponses> call = pending(observer);
    long stream =
        batch.getRequestsList().stream()
            .filter(LockRequest::hasAcquire)
            .mapToLong(request -> request.getAcquire().getStream())
            .findFirst()
            .orElse(0);
    if (isElsewhere(stream) && new BatchedRequests(context).refusal(batch) == null) {
      relay.batch(batch, stream, call);
    } else {
      batchHere(batch, call, Function.identity());
    }
  }

  /** Authorizes and serves a batch, in its client's context and on an event loop. */
  <T> void batchHere(LockRequests batch, PendingCall<T> call, Function<LockResponses, T> response) {
    BatchedRequests requests = new BatchedRequests(context);
    Status refusal = requests.refusal(batch);
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    Map<Long, LockStream.Request> streams = new HashMap<>();
    for (LockRequest request : batch.getRequestsList()) {
      long id = request.getAcquire().getStream();
      if (request.hasAcquire() && !streams.containsKey(id)) {
        LockStream stream = followers.get(new StreamName(Caller.current().user(), id));
        if (stream == null || !stream.hasRoom()) {
          call.cut(stream == null ? EtcdError.NO_LOCK_STREAM : EtcdError.TOO_MANY_REQUESTS);
          return;
        }
        streams.put(id, stream.new Request(0));
      }
    }
    List<CompletableFuture<LockResponse.Builder>> answers = new ArrayList<>();
    List<Acquisition> unnumbered = new ArrayList<>();
    for (LockRequest request : batch.getRequestsList()) {
      CompletableFuture<LockResponse.Builder> answer = new CompletableFuture<>();
      answers.add(answer);
      requests.serve(
          request,
          answer::complete,
          streams.get(request.getAcquire().getStream()),
          request.getAcquire().getAttempt() == 0 ? unnumbered::add : numbered -> {});
    }
    Runnable missed = () -> unnumbered.forEach(Acquisition::abandon);
    call.onGivenUp(missed);
    Runnable respond =
        () -> {
          LockResponses.Builder all =
              LockResponses.newBuilder().setHeader(context.headers().current());
          answers.forEach(answer -> all.addResponses(answer.join()));
          call.send(response.apply(all.build()), missed);
        };
    // The last answer comes on the apply thread, which must not encode them all.
    var unused =
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
            .thenRunAsync(respond, loops.current());
  }

  @Override
  public void handOver(HandOverRequest request, StreamObserver<HandOverResponse> observer) {
    new HandOverCall(context, Caller.current(), request, pending(observer)).begin();
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<LockResponses> observer) {
    StreamName name = new StreamName(Caller.current().user(), request.getStream());
    LockStream stream = open(observer, closed -> followers.remove(name, closed));
    if (request.getStream() == 0) {
      stream.end(EtcdError.BAD_LOCK_REQUEST.because("the stream needs an ID"));
      return;
    }
    LockStream former = followers.put(name, stream);
    if (former != null) {
      former.end(REPLACED);
    }
    stream.follow(request);
  }

  @Override
  public StreamObserver<LockRequests> exchange(StreamObserver<LockResponses> observer) {
    ServerCallStreamObserver<LockResponses> call =
        (ServerCallStreamObserver<LockResponses>) observer;
    call.disableAutoRequest();
    LockStream stream = open(call, closed -> {});
    call.request(1);
    return stream;
  }

  private LockStream open(StreamObserver<LockResponses> observer, Consumer<LockStream> closed) {
    LockStream stream =
        new LockStream(
            context, (ServerCallStreamObserver<LockResponses>) observer, loops.current(), closed);
    stream.open();
    return stream;
  }

  /** Answers a unary call. */
  private final class Call<T> implements LockAnswer {
    final PendingCall<T> pending;
    private final Function<LockStatus, T> response;

    /** Runs if the client certainly gets no answer. Set before the request is proposed. */
    Runnable missed = () -> {};

    Call(PendingCall<T> pending, Function<LockStatus, T> response) {
      this.pending = pending;
      this.response = response;
    }

    @Override
    public void send(LockStatus.Builder status, long revision) {
      boolean hasKey =
          status.getState() == LockStatus.State.HELD
              || status.getState() == LockStatus.State.QUEUED;
      pending.send(
          response.apply(status.setHeader(context.headers().at(revision)).build()),
          hasKey ? missed : () -> {});
    }

    @Override
    public void fail(LockStatus.Builder about, Status why) {
      pending.fail(why);
    }
  }
}
