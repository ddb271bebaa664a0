package io.leasehold.jepsen.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import java.util.function.Consumer;

/**
 * Streams the lease renewals of a fault run's client to one member. Requests are sent by one
 * thread; the listener is called on network threads.
 */
abstract class KeeperStream {
  /** Receives the outcomes of renewals. */
  interface Listener {
    /** A TTL of zero says that the lease is gone. */
    void answered(
        KeeperStream stream,
        long leaseId,
        long ttlSeconds,
        ResponseHeader header,
        long returnedNanos);

    /** The member does not know the renewal's outcome. */
    void undecided(KeeperStream stream, long leaseId, long returnedNanos);

    /** The stream is over. */
    void ended(KeeperStream stream, Status status, long returnedNanos);
  }

  final Listener listener;
  private final String member;
  private final SendTracer sending = new SendTracer();

  KeeperStream(String member, Listener listener) {
    this.member = member;
    this.listener = listener;
  }

  final String member() {
    return member;
  }

  final boolean maybeSent() {
    return sending.maybeSent();
  }

  /** Sends a renewal, or buffers it until {@link #flush}. */
  abstract void renew(long leaseId, long ttlSeconds);

  /** Sends what was gathered. */
  abstract void flush();

  /** Cancels the stream: pending renewals get no response. */
  abstract void cancel(String why);

  final <Q, A> ClientCall<Q, A> call(Channel channel, MethodDescriptor<Q, A> method) {
    return channel.newCall(method, sending.on(CallOptions.DEFAULT));
  }

  /** Begins a call that ends the stream when it ends. */
  final <Q, A> StreamObserver<Q> begin(ClientCall<Q, A> call, RunClock clock, Consumer<A> answers) {
    return ClientCalls.asyncBidiStreamingCall(
        call,
        new StreamObserver<>() {
          @Override
          public void onNext(A answer) {
            answers.accept(answer);
          }

          @Override
          public void onError(Throwable cause) {
            listener.ended(KeeperStream.this, Status.fromThrowable(cause), clock.nowNanos());
          }

          @Override
          public void onCompleted() {
            listener.ended(
                KeeperStream.this,
                Status.UNAVAILABLE.withDescription("the member ended the stream"),
                clock.nowNanos());
          }
        });
  }
}
