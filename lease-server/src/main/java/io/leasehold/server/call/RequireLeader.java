package io.leasehold.server.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.leasehold.raft.ReplicatedLog;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's {@code hasleader: true} header, by which a client asks to be refused rather
 * than kept waiting while there is no leader.
 */
public final class RequireLeader implements ServerInterceptor {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Boolean> REQUIRED = Context.key("leasehold-require-leader");

  private final ReplicatedLog log;
  private final OpenStreams streams;

  public RequireLeader(ReplicatedLog log, OpenStreams streams) {
    this.streams = streams;
    this.log = log;
  }

  /** Returns whether the call being started requires a leader. */
  public static boolean isRequired() {
    return Boolean.TRUE.equals(REQUIRED.get());
  }

  /** Returns whether calls that require a leader may be refused now. */
  public boolean refuses() {
    return log.leadership().leader() == null;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    @Nullable String hasLeader = metadata.get(HAS_LEADER);
    if (!"true".equals(hasLeader)) {
      return next.startCall(call, metadata);
    }
    EtcdError refusal = refuses() ? refusal(call.getMethodDescriptor()) : null;
    if (refusal != null) {
      call.close(refusal.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(
        Context.current().withValue(REQUIRED, true), call, metadata, next);
  }

  private @Nullable EtcdError refusal(MethodDescriptor<?, ?> method) {
    return method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING
        ? streams.refusalWithoutLeader()
        : EtcdError.NO_LEADER;
  }
}
