package io.leasehold.server.http;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.CodecException;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpLineException;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one HTTP/1.1 connection in their order, one at a time.
 *
 * <p>While a response is pending, the connection is still read, since its end cancels the request.
 * Pipelined requests wait in a bounded queue. Confined to the connection's event loop.
 */
public final class HttpConnection extends ChannelDuplexHandler {
  static final int LINE_BYTES_MAX = 8 * 1024;

  /** Room for long tokens and what proxies add. */
  static final int HEADER_BYTES_MAX = 64 * 1024;

  /** Maximum pipelined requests. */
  static final int WAITING_REQUESTS_MAX = 1000;

  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  /** Maximum queued request chunks, a few kilobytes each, before reading pauses. */
  private static final int WAITING_PARTS_MAX = 32;

  /** Scrapers keep their connections between two scrapes, which are minutes apart at the most. */
  private static final int IDLE_SECONDS = 300;

  /**
   * Idle time before TCP keepalive probes. They detect vanished clients, and keep an idle watch
   * open through firewalls and load balancers.
   */
  private static final int PROBE_SECONDS = 30;

  private final HttpService service;
  private final Attributes client;
  private final Deque<HttpObject> waiting = new ArrayDeque<>();
  private int waitingRequests;
  private @Nullable HttpExchange current;

  /** Guards against reentrant calls. */
  private boolean isServing;

  /** The client pipelined too much; further input is dropped. */
  private boolean isFlooded;

  /** The last response was sent; further input is dropped. */
  private boolean isEnding;

  /** The unsent bytes when the connection last seemed idle. */
  private long lastUnsentBytes;

  private HttpConnection(HttpService service, Attributes client) {
    this.service = service;
    this.client = client;
  }

  /** Returns the handlers for a new connection's pipeline, in order. */
  public static List<ChannelHandler> handlers(HttpService service) {
    return handlers(service, Attributes.EMPTY);
  }

  /**
   * As {@link #handlers(HttpService)}, for a service that needs the client's identity.
   *
   * @param client the client's gRPC call attributes
   */
  public static List<ChannelHandler> handlers(HttpService service, Attributes client) {
    return List.of(
        new IdleStateHandler(0, 0, IDLE_SECONDS),
        new HttpRequestDecoder(
            new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)),
        new HttpResponseEncoder(),
        new HttpConnection(service, client));
  }

  /** Returns the bytes that wait for a connection's socket. On its event loop. */
  public static long unsentBytes(Channel channel) {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ChannelConfig config = ctx.channel().config();
    // Where the system has no such option, nothing happens.
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    config.setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    HttpObject part = (HttpObject) message;
    if (isEnding || isFlooded) {
      ReferenceCountUtil.release(part);
      return;
    }
    if (part instanceof HttpRequest) {
      waitingRequests++;
      if (waitingRequests > WAITING_REQUESTS_MAX) {
        // Rejected in order, so that each response matches its request.
        isFlooded = true;
        part.setDecoderResult(DecoderResult.failure(new TooManyRequestsException()));
      }
    }
    waiting.add(part);
    serveWaiting(ctx);
  }

  private void serveWaiting(ChannelHandlerContext ctx) {
    if (isServing) {
      return;
    }
    isServing = true;
    try {
      boolean isServed = true;
      while (isServed && !isEnding) {
        isServed = serveNext(ctx);
      }
    } finally {
      isServing = false;
    }
    HttpExchange exchange = current;
    boolean isTaken = exchange == null || exchange.isBodyRead() || exchange.wantsBody();
    boolean isRead = waiting.isEmpty() || ctx.channel().isWritable();
    ctx.channel()
        .config()
        .setAutoRead(isEnding || (isTaken && isRead && waiting.size() < WAITING_PARTS_MAX));
  }

  /** Advances one step. Returns false when there is nothing to do for now. */
  private boolean serveNext(ChannelHandlerContext ctx) {
    HttpExchange exchange = current;
    if (exchange != null && exchange.isAnswered() && !exchange.isKept()) {
      isEnding = true;
      dropWaiting();
      return false;
    }
    if (exchange != null && exchange.isAnswered() && exchange.isBodyRead()) {
      current = null;
      return true;
    }
    HttpObject part = waiting.peek();
    if (part == null || (part instanceof HttpRequest && exchange != null)) {
      return false;
    }
    if (part instanceof HttpRequest && !ctx.channel().isWritable()) {
      // The client does not read: more answers would pile up here.
      return false;
    }
    waiting.remove();
    try {
      serve(ctx, part);
    } finally {
      ReferenceCountUtil.release(part);
    }
    return true;
  }

  private void serve(ChannelHandlerContext ctx, HttpObject part) {
    if (part instanceof HttpRequest request) {
      waitingRequests--;
      HttpExchange begun = new HttpExchange(ctx, request, client, () -> serveWaiting(ctx));
      current = begun;
      if (part.decoderResult().isSuccess()) {
        begun.begin(service);
      }
    }
    HttpExchange exchange = current;
    if (exchange == null) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      exchange.fail(refusal(part.decoderResult().cause()));
    } else if (part instanceof HttpContent content) {
      exchange.received(content);
    }
  }

  private static Page refusal(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return Page.text(
          HttpResponseStatus.REQUEST_URI_TOO_LONG.code(),
          "the request line exceeds " + LINE_BYTES_MAX + " bytes\n");
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return Page.text(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.code(),
          "the headers exceed " + HEADER_BYTES_MAX + " bytes\n");
    }
    if (cause instanceof TooManyRequestsException) {
      return Page.text(
          HttpResponseStatus.TOO_MANY_REQUESTS.code(),
          "more than " + WAITING_REQUESTS_MAX + " pipelined requests are waiting\n");
    }
    return Page.text(HttpResponseStatus.BAD_REQUEST.code(), "not HTTP/1.1\n");
  }

  private void dropWaiting() {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (!(event instanceof IdleStateEvent)) {
      super.userEventTriggered(ctx, event);
      return;
    }
    long unsent = unsentBytes(ctx.channel());
    if (unsent > 0 && unsent != lastUnsentBytes) {
      lastUnsentBytes = unsent; // a slow client is still reading one long answer
      return;
    }
    HttpExchange exchange = current;
    if (exchange == null || exchange.isAnswered()) {
      // Send nothing: the client would mistake it for the response to its next request.
      var unused = ctx.close();
    } else if (!exchange.isBodyRead() && !exchange.isStarted()) {
      exchange.fail(
          Page.text(
              HttpResponseStatus.REQUEST_TIMEOUT.code(),
              "the rest of the request did not arrive within " + IDLE_SECONDS + " s\n"));
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
    HttpExchange exchange = current;
    if (exchange != null && exchange.isWritable()) {
      exchange.writable();
    }
    if (ctx.channel().isWritable()) {
      serveWaiting(ctx);
    }
    super.channelWritabilityChanged(ctx);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    isEnding = true;
    dropWaiting();
    if (current != null) {
      current.abandon();
    }
    super.channelInactive(ctx);
  }

  /** Lets the in-flight request finish when the port closes. */
  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    HttpExchange exchange = current;
    if (exchange == null || exchange.isAnswered()) {
      var unused = ctx.close(promise);
      return;
    }
    exchange.endConnection();
    var unused = ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException || cause instanceof CodecException) {
      LOG.debug("an HTTP/1.1 connection ends", cause);
    } else {
      LOG.error("a request over HTTP/1.1 failed unexpectedly", cause);
    }
    var unused = ctx.close();
  }

  /** Marks the first request that overflows the queue. */
  private static final class TooManyRequestsException extends CodecException {
    private static final long serialVersionUID = 1;
  }
}
