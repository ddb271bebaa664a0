package io.leasehold.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches messages for one gRPC stream and writes them on its event loop, which saves system calls.
 * Other threads would pass on message by message, and the event loop would wake up for each. Only
 * large messages are written by the sending thread, to keep the event loop free.
 *
 * <p>Messages are buffered while gRPC is not ready. Producers check for capacity first, so a stream
 * holds at most {@link #BYTES_MAX} and one message more, however slow its client is. gRPC itself
 * buffers about 32 KiB more.
 */
public final class EventLoopWriter<T extends MessageLite> {
  /** Buffer limit: a thousand small messages, one per watcher for a change. */
  static final int BYTES_MAX = 256 << 10;

  /** From this size, a message costs an event loop more time than a hundred renewals. */
  static final int LARGE_BYTES = 32 << 10;

  /** Object overhead per message; its payload may be shared with other messages. */
  private static final int MESSAGE_BYTES = 128;

  private static final Logger log = LoggerFactory.getLogger(EventLoopWriter.class);

  private final ServerCallStreamObserver<T> stream;
  private final Executor loop;
  private final Runnable writableAgain;
  private final Runnable givenUp;
  private final ConcurrentLinkedQueue<T> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean isPlanned = new AtomicBoolean();

  /** Pending write requests; the thread that raises it from 0 writes until it is 0 again. */
  private final AtomicInteger work = new AtomicInteger();

  private volatile boolean isRoomAwaited;
  private volatile @Nullable Status end;

  /** Only the thread that writes reads and sets it. */
  private boolean isEnded;

  /**
   * @param loop the stream's event loop
   * @param writableAgain called when a full buffer has capacity again; must not block
   * @param givenUp called when gRPC rejects a message; must not block
   */
  public EventLoopWriter(
      ServerCallStreamObserver<T> stream, Executor loop, Runnable writableAgain, Runnable givenUp) {
    this.stream = stream;
    this.loop = loop;
    this.writableAgain = writableAgain;
    this.givenUp = givenUp;
  }

  /**
   * Returns whether more should be sent; if not, the sender is notified when there is capacity
   * again.
   */
  public boolean hasRoom() {
    if (waitingBytes.get() < BYTES_MAX) {
      return true;
    }
    isRoomAwaited = true;
    return waitingBytes.get() < BYTES_MAX; // some may have been written since
  }

  public void send(T message) {
    waitingBytes.addAndGet(bytesOf(message));
    waiting.add(message);
    if (message.getSerializedSize() < LARGE_BYTES) {
      plan();
    } else {
      write();
    }
  }

  private static int bytesOf(MessageLite message) {
    return MESSAGE_BYTES + message.getSerializedSize();
  }

  /** Ends the stream after the messages already sent, even if gRPC is not ready for them. */
  public void fail(Status status) {
    end = status;
    plan();
  }

  private void plan() {
    if (isPlanned.compareAndSet(false, true)) {
      try {
        loop.execute(this::writePlanned);
      } catch (RejectedExecutionException e) {
        log.debug("the port is closed, and every stream with it", e);
      }
    }
  }

  private void writePlanned() {
    isPlanned.set(false);
    write();
  }

  /** Writes buffered messages while gRPC is ready. Call when it becomes ready. */
  public void write() {
    if (work.getAndIncrement() != 0) {
      return;
    }
    int done = 1;
    while (done != 0) {
      writeWaiting();
      done = work.addAndGet(-done);
    }
  }

  private void writeWaiting() {
    if (isEnded) {
      waiting.clear();
      return;
    }
    Status ending = end;
    try {
      while (ending != null || stream.isReady()) {
        T message = waiting.poll();
        if (message == null) {
          break;
        }
        waitingBytes.addAndGet(-bytesOf(message));
        stream.onNext(message);
      }
      if (ending != null) {
        isEnded = true;
        stream.onError(ending.asRuntimeException());
      } else if (isRoomAwaited && waitingBytes.get() < BYTES_MAX) {
        isRoomAwaited = false;
        writableAgain.run();
      }
    } catch (RuntimeException e) {
      log.warn("closing a stream after an error", e);
      isEnded = true;
      givenUp.run();
    }
  }
}
