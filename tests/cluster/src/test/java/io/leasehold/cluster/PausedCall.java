package io.leasehold.cluster;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes one call whose client reads nothing until it is resumed. Counts the bytes of the answers.
 */
final class PausedCall<Q, A extends MessageLite> extends ClientCall.Listener<A> {
  final CompletableFuture<Status> end = new CompletableFuture<>();
  final AtomicLong bytes = new AtomicLong();

  private final ClientCall<Q, A> call;
  private volatile boolean hasHeaders;

  PausedCall(Channel channel, MethodDescriptor<Q, A> method, Q request) {
    call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(this, new Metadata());
    call.sendMessage(request);
    call.halfClose();
  }

  void resume() {
    call.request(Integer.MAX_VALUE);
  }

  boolean isAnswered() {
    return hasHeaders || end.isDone();
  }

  @Override
  public void onHeaders(Metadata headers) {
    hasHeaders = true;
  }

  @Override
  public void onMessage(A message) {
    bytes.addAndGet(message.getSerializedSize());
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    end.complete(status);
  }
}
