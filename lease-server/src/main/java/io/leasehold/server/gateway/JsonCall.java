package io.leasehold.server.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.http.BrowserGuard;
import io.leasehold.server.http.HttpConnection;
import io.leasehold.server.http.HttpExchange;
import io.leasehold.server.memory.CallTransport;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts one HTTP request of the JSON gateway to a gRPC server call.
 *
 * <p>The service is called in a later event loop iteration than the one that read the request. By
 * then a closed connection has been detected, so requests abandoned while this member was stalled
 * do not run. The service responds on any thread, one message at a time.
 */
final class JsonCall<Q, A> extends ServerCall<Q, A>
    implements HttpExchange.Listener, JsonAnswers.Listener, CallTransport {
  private static final Logger LOG = LoggerFactory.getLogger(JsonCall.class);

  private final JsonMethod<Q, A> method;
  private final HttpExchange exchange;
  private final JsonRequests<Q> requests;
  private final Executor longTexts;
  private final JsonAnswers answers;

  /** Requests that the service has asked for but not yet received. */
  private final AtomicLong requested = new AtomicLong();

  private volatile boolean isCancelled;
  private volatile int lastEncodedBytes;

  private ServerCall.@Nullable Listener<Q> service;

  /** A request that was read and not delivered. */
  private @Nullable Q next;

  /** The only request is being read on another thread. */
  private boolean isReadElsewhere;

  private boolean isHalfClosed;

  /** Guards against reentrant calls. */
  private boolean isDelivering;

  private boolean isOver;

  JsonCall(
      JsonMethod<Q, A> method, JsonFormat format, HttpExchange exchange, RequestBodyBuffer text) {
    this.method = method;
    this.exchange = exchange;
    this.requests = new JsonRequests<>(method, format.reader(), text);
    this.longTexts = format.longTexts();
    StreamFormat stream =
        method.answersStream() ? StreamFormat.of(exchange.request().headers()) : null;
    this.answers = new JsonAnswers(format.writer(), exchange, stream, this);
  }

  /* The client's side, on the event loop. */

  @Override
  public void bodyPart(ByteBuf bytes) {
    EtcdError refusal = requests.add(bytes);
    if (refusal != null) {
      refuse(HttpStatuses.of(refusal), refusal.status());
    } else if (method.takesStream()) {
      inNextTurn(this::deliver);
    }
  }

  @Override
  public void bodyEnded() {
    requests.complete();
    if (requests.isLong()) {
      readElsewhere(requests.takeAll());
    } else {
      inNextTurn(this::deliver);
    }
  }

  private void readElsewhere(ByteBuf json) {
    isReadElsewhere = true;
    try {
      longTexts.execute(
          () -> {
            JsonRequests.Read<Q> read = requests.readAll(json);
            inNextTurn(() -> wasReadElsewhere(read));
          });
    } catch (RejectedExecutionException e) {
      json.release();
      refuse(HttpResponseStatus.SERVICE_UNAVAILABLE, EtcdError.STOPPED.status());
    }
  }

  private void wasReadElsewhere(JsonRequests.Read<Q> read) {
    isReadElsewhere = false;
    if (!isOver) {
      take(read);
      deliver();
    }
  }

  @Override
  public void writable() {
    answers.notifyWritable();
  }

  @Override
  public long progress() {
    return HttpConnection.unsentBytes(exchange.channel());
  }

  @Override
  public void abort(boolean isRepeatable) {
    // TLS would wait to send its last message.
    var unused = exchange.channel().pipeline().firstContext().close();
  }

  @Override
  public void abandoned() {
    answers.close();
    cancel();
  }

  /** Answers in place of the service. */
  private void refuse(HttpResponseStatus http, Status status) {
    answers.refuse(http, status);
    cancel();
  }

  private void cancel() {
    isCancelled = true;
    ServerCall.Listener<Q> called = over();
    if (called != null) {
      called.onCancel();
    }
  }

  /** Ends the call, and returns the listener to notify. */
  private ServerCall.@Nullable Listener<Q> over() {
    isOver = true;
    requests.release();
    ServerCall.Listener<Q> called = service;
    service = null;
    return called;
  }

  private void inNextTurn(Runnable task) {
    try {
      exchange.channel().eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the port is closed, and every connection with it", e);
    }
  }

  /* Delivery to the service, on the event loop. */

  /** Delivers requests while the service has demand and input is available. */
  private void deliver() {
    if (isDelivering || isReadElsewhere) {
      return;
    }
    isDelivering = true;
    try {
      boolean isDelivered = true;
      while (isDelivered && !isOver) {
        isDelivered = deliverNext();
      }
    } finally {
      isDelivering = false;
    }
    // Stop reading from a client whose requests are queued.
    exchange.wantBody(next == null);
  }

  /** Advances one step. Returns false when there is nothing to do for now. */
  private boolean deliverNext() {
    JsonRequests.Read<Q> read = next == null ? requests.next() : null;
    if (read != null) {
      take(read);
      return true;
    }
    Q request = next;
    ServerCall.Listener<Q> called = service;
    if (called == null) {
      return start(request != null || requests.isComplete());
    }
    if (request == null) {
      if (requests.isComplete() && !isHalfClosed) {
        isHalfClosed = true;
        called.onHalfClose();
      }
      return false;
    }
    if (requested.get() == 0) {
      return false;
    }
    requested.decrementAndGet();
    next = null;
    called.onMessage(request);
    return true;
  }

  /** Begins the call, unless nothing has come yet, or the client is gone. */
  private boolean start(boolean isRequested) {
    boolean isBegun = isRequested && exchange.channel().isActive();
    if (isBegun) {
      service = method.handler().startCall(this, CallMetadata.of(exchange.request().headers()));
      service.onReady();
    }
    return isBegun;
  }

  private void take(JsonRequests.Read<Q> read) {
    next = read.request();
    if (next == null) {
      refuse(HttpStatuses.of(read.status().getCode()), read.status());
    }
  }

  /* Response callbacks, on the event loop. */

  @Override
  public void ready() {
    ServerCall.Listener<Q> called = service;
    if (called != null) {
      called.onReady();
    }
  }

  @Override
  public void ended(boolean isSent) {
    if (!isSent) {
      cancel();
      return;
    }
    ServerCall.Listener<Q> called = over();
    if (called != null) {
      called.onComplete();
    }
  }

  /* The service's side, on any thread. */

  @Override
  public void request(int count) {
    requested.addAndGet(count);
    if (!exchange.channel().eventLoop().inEventLoop() || !isDelivering) {
      inNextTurn(this::deliver);
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    answers.describe(headers);
  }

  @Override
  public void sendMessage(A message) {
    lastEncodedBytes = answers.send((Message) message);
  }

  /** Base64 makes four bytes of three, and each field has a name. */
  @Override
  public long expectedBytes(long messageBytes) {
    return messageBytes + messageBytes / 2;
  }

  @Override
  public long encodedBytes(long messageBytes) {
    return Math.max(lastEncodedBytes, expectedBytes(messageBytes));
  }

  @Override
  public Executor loop() {
    return exchange.channel().eventLoop();
  }

  @Override
  public boolean isReady() {
    return answers.hasRoom();
  }

  @Override
  public void close(Status status, Metadata trailers) {
    answers.describe(trailers);
    answers.end(status);
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  /**
   * Returns the caller's connection attributes. For a cross-origin page, only a token identifies
   * the user, since a browser presents its certificate for any page.
   */
  @Override
  public Attributes getAttributes() {
    Channel channel = exchange.channel();
    Attributes client = BrowserGuard.isOfOtherSite(exchange) ? Attributes.EMPTY : exchange.client();
    return client.toBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
        .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
        .build();
  }

  @Override
  public @Nullable String getAuthority() {
    return exchange.request().headers().get(HttpHeaderNames.HOST);
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method.descriptor();
  }
}
