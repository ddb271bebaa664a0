package io.leasehold.server.guard;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.auth.UserLimiter;
import io.leasehold.server.call.EtcdError;
import java.util.Set;

/**
 * Counts each stream that reports changes as one of its user's watchers. A {@code Watch} stream
 * counts its watchers itself. Any thread.
 */
public final class WatcherLimitInterceptor implements ServerInterceptor {
  private static final Set<String> WATCHING =
      Set.of(
          ElectionGrpc.getObserveMethod().getFullMethodName(),
          InsightGrpc.getEventsMethod().getFullMethodName());

  private final AccessChecker access;
  private final UserLimiter limits;

  public WatcherLimitInterceptor(AccessChecker access, UserLimiter limits) {
    this.access = access;
    this.limits = limits;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    Caller caller = Caller.current();
    if (!caller.isAsked() || !WATCHING.contains(call.getMethodDescriptor().getFullMethodName())) {
      return next.startCall(call, metadata);
    }
    if (!limits.watcher(access.auth(), caller.user())) {
      call.close(EtcdError.WATCHER_LIMIT.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, metadata)) {
      @Override
      public void onCancel() {
        limits.watchersEnded(caller.user(), 1);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        limits.watchersEnded(caller.user(), 1);
        super.onComplete();
      }
    };
  }
}
