package io.leasehold.server.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Holds a long-running unary gRPC call, such as Lock, that stays open until it is answered or
 * abandoned. It is answered once, from any thread; it ends when the client cancels, when the member
 * stops, and, if the client asked for that, when the leader has been lost for long. Create it
 * before the service method returns.
 */
public final class PendingCall<T> implements OpenStreams.OpenStream {
  private final ServerCallStreamObserver<T> observer;
  private final OpenStreams openCalls;

  @GuardedBy("this")
  private boolean over;

  @GuardedBy("this")
  private @Nullable Runnable givenUp;

  public PendingCall(ServerCallStreamObserver<T> observer, OpenStreams openCalls) {
    this.observer = observer;
    this.openCalls = openCalls;
    observer.setOnCancelHandler(this::giveUp);
    openCalls.add(this, RequireLeader.isRequired());
  }

  /** Runs an action when the call ends without an answer; at once when it already has. */
  public void onGivenUp(Runnable action) {
    synchronized (this) {
      if (!over) {
        givenUp = action;
        return;
      }
    }
    action.run();
  }

  public void send(T answer) {
    send(answer, () -> {});
  }

  /**
   * Responds, and runs an action if the client certainly will not see the response, because it
   * cancelled before the response left this member. A response lost in transit is not detected.
   */
  public void send(T answer, Runnable missed) {
    if (!end(missed)) {
      missed.run();
      return;
    }
    observer.onNext(answer);
    observer.onCompleted();
  }

  public void fail(Status status) {
    if (end(null)) {
      observer.onError(status.asRuntimeException());
    }
  }

  /** Answers with the cause of a failure; does nothing without one. */
  public void failedIfNotNull(@Nullable Void nothing, @Nullable Throwable failure) {
    if (failure != null) {
      fail(statusOf(cause(failure)));
    }
  }

  /** Returns the unwrapped cause of a failed completion stage. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Returns the status sent to a client for a failure. */
  public static Status statusOf(Throwable cause) {
    return cause instanceof StatusRuntimeException known
        ? known.getStatus()
        : Status.INTERNAL.withDescription("leasehold: " + cause);
  }

  @Override
  public void cut(EtcdError why) {
    Runnable action;
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      action = takeGivenUp();
    }
    openCalls.remove(this);
    observer.onError(why.status().asRuntimeException());
    action.run();
  }

  /** The client is gone, possibly after the response was produced but before it was sent. */
  private void giveUp() {
    Runnable action;
    synchronized (this) {
      over = true;
      action = takeGivenUp();
    }
    openCalls.remove(this);
    action.run();
  }

  @GuardedBy("this")
  private Runnable takeGivenUp() {
    Runnable action = givenUp;
    givenUp = null;
    return action == null ? () -> {} : action;
  }

  /**
   * Returns true to the first caller alone.
   *
   * @param missed what to do if the client turns out to be gone
   */
  private boolean end(@Nullable Runnable missed) {
    synchronized (this) {
      if (over) {
        return false;
      }
      over = true;
      givenUp = missed;
    }
    openCalls.remove(this);
    return true;
  }
}
