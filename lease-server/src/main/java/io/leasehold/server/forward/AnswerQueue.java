package io.leasehold.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Batches the leader's responses to one follower's forwarded requests, so that responses that are
 * ready together share one gRPC message. Any thread.
 *
 * <p>Bounded by the follower, which has a limit on in-flight requests.
 */
final class AnswerQueue<T extends Message> {
  private final ServerCallStreamObserver<T> stream;
  private final Executor executor;

  @GuardedBy("this")
  private Message.@Nullable Builder gathered;

  @GuardedBy("this")
  private boolean isClosed;

  AnswerQueue(ServerCallStreamObserver<T> stream, Executor executor) {
    this.stream = stream;
    this.executor = executor;
    // With a handler set, writing to a cancelled stream is a no-op rather than an exception.
    stream.setOnCancelHandler(this::close);
  }

  /** Sends answers at once. */
  synchronized void send(T answers) {
    if (!isClosed) {
      stream.onNext(answers);
    }
  }

  /** Queues answers for the next batch. */
  void add(T answers) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      if (gathered != null) {
        gathered.mergeFrom(answers);
        return;
      }
      gathered = answers.toBuilder();
    }
    try {
      executor.execute(this::flush);
    } catch (RejectedExecutionException e) {
      // The member is stopping: the follower asks another.
      close();
    }
  }

  private synchronized void flush() {
    Message.Builder due = gathered;
    gathered = null;
    if (due != null) {
      @SuppressWarnings("unchecked") // the builder came from a T, and only Ts were added
      T answers = (T) due.build();
      send(answers);
    }
  }

  /** Ends the stream from this side. */
  synchronized void complete() {
    if (!isClosed) {
      isClosed = true;
      stream.onCompleted();
    }
  }

  synchronized void close() {
    isClosed = true;
    gathered = null;
  }
}
