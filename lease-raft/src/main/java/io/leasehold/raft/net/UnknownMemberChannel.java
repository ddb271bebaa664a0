package io.leasehold.raft.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/**
 * Fails every call to an unknown member as unavailable. That member has just left the cluster, or
 * was added by log entries that this member has not applied yet.
 */
public final class UnknownMemberChannel extends Channel {
  private final String name;

  public UnknownMemberChannel(String name) {
    this.name = name;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    Executor known = options.getExecutor();
    return new FailedCall<>(
        known == null ? ForkJoinPool.commonPool() : known,
        Status.UNAVAILABLE.withDescription("unknown member " + name));
  }

  @Override
  public String authority() {
    return name;
  }

  private static final class FailedCall<Q, A> extends ClientCall<Q, A> {
    private final Executor executor;
    private final Status status;

    FailedCall(Executor executor, Status status) {
      this.executor = executor;
      this.status = status;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      executor.execute(() -> listener.onClose(status, new Metadata()));
    }

    @Override
    public void request(int count) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }
}
