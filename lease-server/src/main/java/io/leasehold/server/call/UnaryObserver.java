package io.leasehold.server.call;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** Receives the response of a unary call to another member, or reports once that there is none. */
public final class UnaryObserver<A> implements StreamObserver<A> {
  private final Consumer<A> answered;
  private final Runnable failed;
  private boolean isAnswered;

  public UnaryObserver(Consumer<A> answered, Runnable failed) {
    this.answered = answered;
    this.failed = failed;
  }

  @Override
  public void onNext(A answer) {
    isAnswered = true;
    answered.accept(answer);
  }

  @Override
  public void onError(Throwable cause) {
    onCompleted();
  }

  @Override
  public void onCompleted() {
    if (!isAnswered) {
      failed.run();
    }
  }
}
