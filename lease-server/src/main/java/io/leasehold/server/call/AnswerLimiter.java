package io.leasehold.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.server.memory.AnswerMemory;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.memory.CallTransport;
import java.util.Set;

/**
 * Counts the messages of each call that can return users' data against {@link AnswerMemory}, and
 * rejects a unary answer that does not fit.
 *
 * <p>Renewals and locks pass uncounted, since their answers are about as large as their requests.
 * It must be the interceptor that runs first. Any thread.
 */
public final class AnswerLimiter implements ServerInterceptor {
  private static final Set<String> WATCHES =
      Set.of(
          WatchGrpc.getWatchMethod().getFullMethodName(),
          ElectionGrpc.getObserveMethod().getFullMethodName());

  /** Services and methods. KV marks its writes itself, because a Txn can be either. */
  private static final Set<String> READS =
      Set.of(
          KVGrpc.SERVICE_NAME,
          InsightGrpc.SERVICE_NAME,
          LeaseGrpc.getLeaseLeasesMethod().getFullMethodName(),
          LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName(),
          ElectionGrpc.getLeaderMethod().getFullMethodName());

  private final AnswerMemory memory;

  public AnswerLimiter(AnswerMemory memory) {
    this.memory = memory;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    boolean isWatch = WATCHES.contains(method.getFullMethodName());
    if (!isWatch
        && !READS.contains(String.valueOf(method.getServiceName()))
        && !READS.contains(method.getFullMethodName())) {
      return next.startCall(call, headers);
    }
    AnswerShare share =
        memory.open(
            isWatch ? AnswerMemory.Kind.WATCH : AnswerMemory.Kind.READ,
            call instanceof CallTransport json ? json : Http2Call.starting());
    CountedCall<Q, A> counted = new CountedCall<>(call, share);
    Context context = Context.current().withValue(AnswerShare.OF_CALL, share);
    return new SimpleForwardingServerCallListener<>(
        Contexts.interceptCall(context, counted, headers, next)) {
      @Override
      public void onReady() {
        counted.releaseFlushed();
        super.onReady();
      }

      @Override
      public void onCancel() {
        share.end(Status.Code.CANCELLED);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        share.end(Status.Code.OK);
        super.onComplete();
      }
    };
  }

  /** Returns the error for an answer that does not fit. "Too many requests" promises no effect. */
  static EtcdError refusal(AnswerShare share) {
    return share.isWrite() ? EtcdError.TIMED_OUT : EtcdError.TOO_MANY_REQUESTS;
  }

  private static final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final AnswerShare share;
    private final boolean isUnary;
    private volatile boolean isRefused;

    CountedCall(ServerCall<Q, A> call, AnswerShare share) {
      super(call);
      this.share = share;
      this.isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    @Override
    public void sendMessage(A message) {
      int bytes = ((MessageLite) message).getSerializedSize();
      if (isUnary && !share.admit(bytes)) {
        isRefused = true;
        share.end(refusal(share).status().getCode());
      } else {
        super.sendMessage(message);
        share.wrote(bytes);
        releaseFlushed();
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      super.close(isRefused ? refusal(share).status() : status, trailers);
    }

    /** A transport that is ready buffers at most a few frames. */
    void releaseFlushed() {
      if (!isUnary) {
        long position = share.written();
        if (isReady()) {
          share.flushed(position);
        }
      }
    }
  }
}
