package io.leasehold.server.lock;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.core.command.Description;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.proto.v1.FindStreamRequest;
import io.leasehold.raft.proto.v1.LockRelayGrpc;
import io.leasehold.raft.proto.v1.RelayRequest;
import io.leasehold.raft.proto.v1.RelayResponse;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.call.UnaryObserver;
import io.leasehold.server.lease.HolderInterceptor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Relays acquires to the member that serves their Follow stream, for clients behind a load
 * balancer.
 *
 * <p>Each call asks all other members for the stream, and goes to the first that has it. A member
 * that hangs therefore delays no call. Any thread, in the context of the client's call; nothing
 * blocks.
 */
public final class LockRelay {
  private static final long FIND_SECONDS = 5;

  /** Outlasts the other member's wait for a leader. */
  private static final long ANSWER_SECONDS = 20;

  /** Estimates the memory of a call beside its request. */
  private static final int CALL_BYTES = 4 << 10;

  private static final Status UNANSWERED =
      Status.UNAVAILABLE.withDescription(
          "leasehold: the member of the Follow stream did not answer");

  private final Supplier<List<Channel>> peers;
  private final BytePool memory = new BytePool(MemoryPlan.CURRENT.relayBytes());

  /**
   * @param peers gives the channels to the peer ports of all other members
   */
  public LockRelay(Supplier<List<Channel>> peers) {
    this.peers = peers;
  }

  void acquire(AcquireRequest acquire, PendingCall<LockStatus> call) {
    RelayRequest request = ofCurrentClient().setAcquire(acquire.toByteString()).build();
    new RelayedCall<>(request, LockStatus.parser(), call).begin(acquire.getStream());
  }

  void batch(LockRequests batch, long stream, PendingCall<LockResponses> call) {
    RelayRequest request = ofCurrentClient().setBatch(batch.toByteString()).build();
    new RelayedCall<>(request, LockResponses.parser(), call).begin(stream);
  }

  private static RelayRequest.Builder ofCurrentClient() {
    Caller caller = Caller.current();
    Description holder = HolderInterceptor.current();
    return RelayRequest.newBuilder()
        .setUser(caller.user())
        .setUserId(caller.userId())
        .setIsAskedToLogIn(caller.isAsked())
        .setAddress(caller.address())
        .setHolderName(holder.name())
        .putAllHolderLabels(holder.labels());
  }

  private final class RelayedCall<A> implements StreamObserver<RelayResponse> {
    private final RelayRequest request;
    private final Parser<A> parser;
    private final PendingCall<A> call;
    private final AtomicBoolean isFound = new AtomicBoolean();

    /** Cancels the calls to other members when the client's call has ended. */
    private final Context.CancellableContext scope = Context.ROOT.withCancellation();

    RelayedCall(RelayRequest request, Parser<A> parser, PendingCall<A> call) {
      this.request = request;
      this.parser = parser;
      this.call = call;
    }

    void begin(long stream) {
      List<Channel> members = peers.get();
      // One request of any allowed size fits, and leaves room for small ones.
      long bytes = Math.min(memory.bytesMax() / 4 * 3, CALL_BYTES + request.getSerializedSize());
      if (members.isEmpty()) {
        fail(EtcdError.NO_LOCK_STREAM.status());
      } else if (!memory.tryTake(bytes)) {
        fail(EtcdError.TOO_MANY_REQUESTS.status());
      } else {
        scope.addListener(ended -> memory.release(bytes), Runnable::run);
        call.onGivenUp(scope::close);
        scope.run(() -> find(stream, members));
      }
    }

    private void find(long stream, List<Channel> members) {
      FindStreamRequest question =
          FindStreamRequest.newBuilder().setUser(request.getUser()).setStream(stream).build();
      AtomicInteger remaining = new AtomicInteger(members.size());
      Runnable notThere =
          () -> {
            if (remaining.decrementAndGet() == 0) {
              fail(EtcdError.NO_LOCK_STREAM.status());
            }
          };
      for (Channel member : members) {
        stub(member, FIND_SECONDS)
            .findStream(question, new UnaryObserver<>(found -> sendTo(member), notThere));
      }
    }

    private void sendTo(Channel member) {
      if (isFound.compareAndSet(false, true)) {
        scope.run(() -> stub(member, ANSWER_SECONDS).relay(request, this));
      }
    }

    @Override
    public void onNext(RelayResponse response) {
      try {
        call.send(parser.parseFrom(response.getAnswer()));
      } catch (InvalidProtocolBufferException e) {
        fail(PendingCall.statusOf(e));
      }
    }

    @Override
    public void onError(Throwable cause) {
      Status status = Status.fromThrowable(cause);
      String text = Objects.toString(status.getDescription(), "");
      fail(text.startsWith("etcdserver: ") || text.startsWith("leasehold: ") ? status : UNANSWERED);
    }

    @Override
    public void onCompleted() {
      scope.close();
    }

    private void fail(Status why) {
      call.fail(why);
      scope.close();
    }
  }

  private static LockRelayGrpc.LockRelayStub stub(Channel member, long seconds) {
    return LockRelayGrpc.newStub(member).withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }
}
