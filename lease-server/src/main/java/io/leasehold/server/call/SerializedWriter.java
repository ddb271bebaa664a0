package io.leasehold.server.call;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serializes the writes of several threads to one gRPC stream, without blocking any of them. If a
 * thread is already writing, it also writes the other threads' messages. Messages after the end of
 * the stream are dropped.
 */
public final class SerializedWriter<T> {
  private final StreamObserver<T> stream;

  /** Messages being written or waiting; the thread that raises it from 0 writes. */
  private final AtomicInteger work = new AtomicInteger();

  private final ConcurrentLinkedQueue<Object> waiting = new ConcurrentLinkedQueue<>();

  /** Only the thread that writes reads and sets it. */
  private boolean isEnded;

  public SerializedWriter(StreamObserver<T> stream) {
    this.stream = stream;
  }

  public void send(T message) {
    submit(message);
  }

  public void fail(Status status) {
    submit(new End(status));
  }

  public void complete() {
    submit(new End(Status.OK));
  }

  private void submit(Object item) {
    if (work.compareAndSet(0, 1)) {
      write(item);
      if (work.decrementAndGet() == 0) {
        return;
      }
    } else {
      waiting.add(item);
      if (work.getAndIncrement() != 0) {
        return;
      }
    }
    do {
      Object next = waiting.poll();
      if (next != null) {
        write(next);
      }
    } while (work.decrementAndGet() != 0);
  }

  private void write(Object item) {
    if (isEnded) {
      return;
    }
    if (item instanceof End end) {
      isEnded = true;
      if (end.status().isOk()) {
        stream.onCompleted();
      } else {
        stream.onError(end.status().asRuntimeException());
      }
      return;
    }
    @SuppressWarnings("unchecked") // only send() adds anything else
    T message = (T) item;
    stream.onNext(message);
  }

  private record End(Status status) {}
}
