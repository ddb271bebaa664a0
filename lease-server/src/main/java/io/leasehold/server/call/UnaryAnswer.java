package io.leasehold.server.call;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.Outcome;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import java.util.function.Consumer;

/**
 * Sends the response or error of a unary gRPC call, once, from any thread. Create it before the
 * service method returns.
 */
public class UnaryAnswer<T> {
  private final StreamObserver<T> observer;

  public UnaryAnswer(StreamObserver<T> observer) {
    this.observer = observer;
    if (observer instanceof ServerCallStreamObserver<T> call) {
      // Without a handler, responding to a cancelled call throws on an engine thread.
      call.setOnCancelHandler(() -> {});
    }
  }

  public void send(T answer) {
    observer.onNext(answer);
    observer.onCompleted();
  }

  /**
   * Answers that the request, the caller's permissions or the current state do not allow the call.
   * Metrics count it apart from a failure.
   */
  public void refuse(EtcdError error) {
    sendError(error.status());
  }

  /** Answers that the member could not serve a valid request. */
  public void fail(EtcdError error) {
    sendError(error.status());
  }

  /** Fails a request that got no answer from a leader. */
  public final void failRouting(RequestFailure why) {
    fail(EtcdError.of(why));
  }

  /** Ends the call with any status, also one that etcd does not have. */
  public void sendError(Status status) {
    observer.onError(status.asRuntimeException());
  }

  /** Returns whether the client has given up. */
  public final boolean isGivenUp() {
    return observer instanceof ServerCallStreamObserver<T> call && call.isCancelled();
  }

  /** Returns a reply that completes this call, and propagates failures to it. */
  public final <A> Reply<A> then(Consumer<A> answered) {
    return Reply.of(answered, this::failRouting, this::isGivenUp);
  }

  /**
   * Returns a reply that completes this call if a command took effect, and otherwise rejects it.
   */
  public final Reply<Outcome> whenApplied(Consumer<Outcome> applied) {
    return then(
        outcome -> {
          EtcdError refusal = EtcdError.refusal(outcome);
          if (refusal == null) {
            applied.accept(outcome);
          } else {
            refuse(refusal);
          }
        });
  }
}
