package io.leasehold.jepsen.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Leaves the answers of calls unread for a while, so that they back up in the member. */
record LateReading(Duration delay) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void request(int messages) {
        // The request is rejected if the run has closed the channel meanwhile.
        var unused =
            CompletableFuture.runAsync(
                () -> delegate().request(messages),
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS));
      }
    };
  }
}
