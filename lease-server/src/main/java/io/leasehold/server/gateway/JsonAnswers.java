package io.leasehold.server.gateway;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.http.HttpExchange;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the responses of one gateway call as JSON, in the order in which the service produces them.
 *
 * <p>Any thread may respond; the event loop writes. A stream is paused while {@link
 * #WAITING_BYTES_MAX} are buffered, or the client does not read.
 */
final class JsonAnswers {
  /** From this size, the sending thread encodes the JSON, to keep the event loop free. */
  static final int LARGE_BYTES = 32 * 1024;

  /** Maximum buffered bytes, measured in the messages' protobuf size. */
  private static final int WAITING_BYTES_MAX = 32 * 1024;

  static final String JSON = "application/json";

  /** Tells nginx to pass the messages of a stream on as they come. */
  private static final String PROXY_BUFFERING = "x-accel-buffering";

  private static final Logger LOG = LoggerFactory.getLogger(JsonAnswers.class);

  /** Observes the delivery of responses, on the event loop. */
  interface Listener {
    /** Called when there is room again. */
    void ready();

    /**
     * Called after the last answer.
     *
     * @param isSent whether it has left this member
     */
    void ended(boolean isSent);
  }

  private final JsonWriter writer;
  private final HttpExchange exchange;

  /** Null for a call that has one answer. */
  private final @Nullable StreamFormat stream;

  private final Listener listener;
  private final ByteBufAllocator allocator;

  /** Metadata, messages, messages as JSON, and the status that ends the call. */
  private final ConcurrentLinkedQueue<Object> waiting = new ConcurrentLinkedQueue<>();

  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean isPlanned = new AtomicBoolean();
  private volatile boolean isRoomAwaited;

  /** The response of a unary call, held until the service reports success. */
  private @Nullable ByteBuf only;

  private boolean isEnded;

  /**
   * @param stream the message format; null for a unary call
   */
  JsonAnswers(
      JsonWriter writer, HttpExchange exchange, @Nullable StreamFormat stream, Listener listener) {
    this.writer = writer;
    this.exchange = exchange;
    this.stream = stream;
    this.listener = listener;
    this.allocator = exchange.channel().alloc();
  }

  /* Any thread. */

  /** Queues a message, and returns the size of its buffer; 0 if it is small and not encoded yet. */
  int send(Message message) {
    ByteBuf json = message.getSerializedSize() < LARGE_BYTES ? null : json(message);
    int bytes = json == null ? 0 : json.capacity();
    plan(json == null ? message : json);
    return bytes;
  }

  /** Adds metadata to the HTTP response head, unless that has left with the first message. */
  void describe(Metadata metadata) {
    if (!metadata.keys().isEmpty()) {
      plan(metadata);
    }
  }

  void end(Status status) {
    plan(status);
  }

  /**
   * Returns whether more should be sent; if not, the listener is notified when there is capacity.
   */
  boolean hasRoom() {
    if (isRoom()) {
      return true;
    }
    isRoomAwaited = true;
    return isRoom(); // some may have been written since
  }

  private boolean isRoom() {
    return waitingBytes.get() < WAITING_BYTES_MAX && exchange.isWritable();
  }

  private ByteBuf json(Message message) {
    return stream == null ? writer.answer(message, allocator) : writer.part(message, allocator);
  }

  private static int bytesOf(Object item) {
    if (item instanceof ByteBuf json) {
      return json.readableBytes();
    }
    return item instanceof MessageLite message ? message.getSerializedSize() : 0;
  }

  private void plan(Object item) {
    waitingBytes.addAndGet(bytesOf(item));
    waiting.add(item);
    if (isPlanned.compareAndSet(false, true)) {
      try {
        exchange.channel().eventLoop().execute(this::writeWaiting);
      } catch (RejectedExecutionException e) {
        LOG.debug("the port is closed, and every connection with it", e);
      }
    }
  }

  /* The event loop. */

  private void writeWaiting() {
    isPlanned.set(false);
    for (Object item = waiting.poll(); item != null; item = waiting.poll()) {
      int bytes = bytesOf(item);
      write(item);
      waitingBytes.addAndGet(-bytes);
    }
    exchange.flush();
    notifyWritable();
  }

  private void write(Object item) {
    if (isEnded) {
      ReferenceCountUtil.release(item);
    } else if (item instanceof Metadata metadata) {
      CallMetadata.addTo(exchange.headers(), metadata);
    } else if (item instanceof Status status) {
      finish(status);
    } else {
      ByteBuf json = item instanceof ByteBuf written ? written : json((Message) item);
      StreamFormat form = stream;
      if (form == null) {
        drop();
        only = json;
      } else {
        start(form, HttpResponseStatus.OK);
        exchange.write(form.framed(json));
      }
    }
  }

  private void start(StreamFormat form, HttpResponseStatus http) {
    if (!exchange.isStarted()) {
      exchange.headers().set(PROXY_BUFFERING, "no");
      exchange.start(http, form.contentType());
    }
  }

  private void finish(Status status) {
    if (EtcdError.STOPPED.text().equals(status.getDescription()) && !exchange.isStarted()) {
      // Clients fail over when a connection closes, and some only then.
      close();
      exchange.hangUp();
      listener.ended(false);
      return;
    }
    ByteBuf answer = only;
    only = null;
    StreamFormat form = stream;
    ChannelFuture sent;
    if (!status.isOk()) {
      ReferenceCountUtil.release(answer);
      sent = refuse(HttpStatuses.of(status.getCode()), status);
    } else if (form != null) {
      start(form, HttpResponseStatus.OK);
      sent = exchange.end();
    } else if (answer == null) {
      sent = refuse(HttpResponseStatus.INTERNAL_SERVER_ERROR, EtcdError.FAILED.status());
    } else {
      sent = exchange.send(HttpResponseStatus.OK, JSON, answer);
    }
    isEnded = true;
    var unused = sent.addListener(done -> listener.ended(done.isSuccess()));
  }

  /** Ends the call with a refusal. The result reports whether it has left this member. */
  @CanIgnoreReturnValue
  ChannelFuture refuse(HttpResponseStatus http, Status status) {
    isEnded = true;
    StreamFormat form = stream;
    if (form == null || (form == StreamFormat.EVENTS && !exchange.isStarted())) {
      return exchange.send(http, JSON, writer.refusal(status, allocator));
    }
    start(form, http);
    exchange.write(form.framed(writer.refusalPart(status, http, allocator)));
    return exchange.end();
  }

  /** Sends nothing more. */
  void close() {
    isEnded = true;
    drop();
  }

  private void drop() {
    if (only != null) {
      only.release();
      only = null;
    }
  }

  /** Notifies the listener of free capacity, if it is waiting. */
  void notifyWritable() {
    if (isRoomAwaited && !isEnded && isRoom()) {
      isRoomAwaited = false;
      listener.ready();
    }
  }
}
