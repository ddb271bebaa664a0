package io.leasehold.jepsen.cluster;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.ClientCalls;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the harness to a member, separately from the workload's clients. */
final class ControlChannel implements AutoCloseable {
  static final Duration QUERY_MAX = Duration.ofSeconds(1);
  static final Duration CHANGE_MAX = Duration.ofSeconds(10);

  private final ManagedChannel channel;

  /** Connects with TLS, or in plain text if the context is null. */
  ControlChannel(HostPort endpoint, @Nullable SslContext tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()).disableRetry();
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  /** Skips the reconnect backoff, which grows to minutes for a member that was down. */
  Channel channel() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    return channel;
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    return ClientCalls.blockingUnaryCall(channel(), method, within(timeout), request);
  }

  Future<StatusResponse> askStatus() {
    return ClientCalls.futureUnaryCall(
        channel().newCall(MaintenanceGrpc.getStatusMethod(), within(QUERY_MAX)),
        StatusRequest.getDefaultInstance());
  }

  private static CallOptions within(Duration timeout) {
    return CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
