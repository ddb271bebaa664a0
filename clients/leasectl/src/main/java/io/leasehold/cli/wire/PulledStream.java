package io.leasehold.cli.wire;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a streaming gRPC call as a blocking reader that requests one response at a time. gRPC's
 * thread writes, and one thread reads.
 */
final class PulledStream<Q, A> {
  final String endpoint;
  final ClientCall<Q, A> call;

  /** Holds the one requested response and the end of the stream. */
  private final BlockingQueue<Received<A>> received = new ArrayBlockingQueue<>(2);

  /** Holds a response, or else the status with which the stream ended. */
  record Received<A>(@Nullable A response, Status status) {}

  /** Opens a stream at the client's current member and sends the first request. */
  PulledStream(FailoverClient wire, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException {
    endpoint = wire.currentEndpoint();
    call =
        wire.open(
            endpoint,
            method,
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(A response) {
                received.add(new Received<>(response, Status.OK));
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                received.add(new Received<>(null, status));
              }
            });
    call.sendMessage(request);
  }

  Received<A> next() throws InterruptedException {
    call.request(1);
    return received.take();
  }

  WireException failure(Status status) {
    return new WireException(status.getCode(), endpoint + ": " + WireException.text(status));
  }
}
