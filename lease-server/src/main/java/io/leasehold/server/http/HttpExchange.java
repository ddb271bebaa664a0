package io.leasehold.server.http;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;

/**
 * Answers one request over HTTP/1.1, with a whole body or streamed chunks.
 *
 * <p>Output is dropped once the client has disconnected. Confined to the connection's event loop,
 * except for {@link #isWritable}.
 */
public final class HttpExchange {
  /** Ignores the body and client disconnects. */
  public static final Listener SKIPS_BODY = new Listener() {};

  /** A longer unconsumed body closes the connection instead of being drained. */
  static final int SKIPPED_BYTES_MAX = 64 * 1024;

  private final ChannelHandlerContext ctx;
  private final HttpRequest request;
  private final Attributes client;
  private final Runnable changed;
  private final HttpHeaders headers = new DefaultHttpHeaders();
  private Listener listener = SKIPS_BODY;

  /** The client waits for 100 Continue before sending the body. */
  private boolean isContinueAwaited;

  private boolean isBodyWanted = true;
  private boolean isBodyRead;
  private boolean isStarted;
  private boolean isAnswered;

  /** The connection is kept alive after this request. */
  private boolean isKept;

  /**
   * @param changed runs when the connection may serve the next request, or resume reading
   */
  HttpExchange(
      ChannelHandlerContext ctx, HttpRequest request, Attributes client, Runnable changed) {
    this.ctx = ctx;
    this.request = request;
    this.client = client;
    this.changed = changed;
    this.isKept = HttpUtil.isKeepAlive(request);
  }

  /** Receives a request's body and its connection events. */
  public interface Listener {
    /** Receives the next bytes of the body; the caller keeps ownership. */
    default void bodyPart(ByteBuf bytes) {}

    /** Called once the body is complete. */
    default void bodyEnded() {}

    /** Called when the connection becomes writable again. */
    default void writable() {}

    /** Called when the client is gone before the end of its answer. Nothing follows. */
    default void abandoned() {}
  }

  public HttpRequest request() {
    return request;
  }

  public Channel channel() {
    return ctx.channel();
  }

  /** Returns the client's handshake details as gRPC call attributes. */
  public Attributes client() {
    return client;
  }

  /** Returns the request path, still encoded. */
  public String path() {
    int question = request.uri().indexOf('?');
    return question < 0 ? request.uri() : request.uri().substring(0, question);
  }

  /** Returns the query string, still encoded; empty when there is none. */
  public String query() {
    int question = request.uri().indexOf('?');
    return question < 0 ? "" : request.uri().substring(question + 1);
  }

  /** Returns headers added to any response to this request. */
  public HttpHeaders headers() {
    return headers;
  }

  /** Sets whether to read more of the body. */
  public void wantBody(boolean isWanted) {
    if (isBodyWanted != isWanted) {
      isBodyWanted = isWanted;
      changed.run();
    }
  }

  /** Sends a whole answer. The result reports whether it has left this member. */
  @CanIgnoreReturnValue
  public ChannelFuture send(HttpResponseStatus status, CharSequence contentType, ByteBuf body) {
    if (isAnswered) {
      body.release();
      return ctx.newFailedFuture(new ClosedChannelException());
    }
    int length = body.readableBytes();
    ByteBuf sent = body;
    if (request.method().equals(HttpMethod.HEAD)) {
      body.release();
      sent = Unpooled.EMPTY_BUFFER;
    }
    HttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, sent);
    begin(response, contentType);
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, length);
    return answered(ctx.writeAndFlush(response));
  }

  /** Sends a page as the whole answer. */
  public void send(Page page) {
    send(
        HttpResponseStatus.valueOf(page.status()),
        page.contentType(),
        Unpooled.wrappedBuffer(page.body().getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns whether the head of the answer was sent. */
  public boolean isStarted() {
    return isStarted;
  }

  /** Begins an answer in parts. */
  public void start(HttpResponseStatus status, CharSequence contentType) {
    if (isAnswered) {
      return;
    }
    boolean isChunked = request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) >= 0;
    // Before HTTP/1.1 only the end of the connection ends such an answer.
    isKept &= isChunked;
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    begin(response, contentType);
    if (isChunked) {
      response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    var unused = ctx.write(response);
  }

  /** Writes the next part, as a chunk of its own. It is sent with the next {@link #flush}. */
  public void write(ByteBuf part) {
    if (isAnswered) {
      part.release();
      return;
    }
    var unused = ctx.write(new DefaultHttpContent(part));
  }

  /** Sends what was written. */
  public void flush() {
    ctx.flush();
  }

  /** Ends a chunked response. The result reports whether all of it has left this member. */
  public ChannelFuture end() {
    return isAnswered
        ? ctx.newFailedFuture(new ClosedChannelException())
        : answered(ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
  }

  /** Closes the connection without a response, as if this member were down. */
  public void hangUp() {
    isAnswered = true;
    isKept = false;
    var unused = ctx.close();
  }

  /** Returns whether the client reads as fast as it is written to. Any thread. */
  public boolean isWritable() {
    return ctx.channel().isWritable();
  }

  private void begin(HttpResponse response, CharSequence contentType) {
    isStarted = true;
    isKept &= isBodyRead || canSkipBody();
    response.headers().add(headers).set(HttpHeaderNames.CONTENT_TYPE, contentType);
    if (isKept) {
      HttpUtil.setKeepAlive(response.headers(), request.protocolVersion(), true);
    } else {
      // Sent to every client: an unparsable request counts as HTTP/1.0.
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
  }

  /** Returns whether the rest of the body is known to be short. */
  private boolean canSkipBody() {
    return request.decoderResult().isSuccess()
        && !isContinueAwaited
        && !HttpUtil.isTransferEncodingChunked(request)
        && HttpUtil.getContentLength(request, 0L) <= SKIPPED_BYTES_MAX;
  }

  private ChannelFuture answered(ChannelFuture sent) {
    isAnswered = true;
    if (!isKept) {
      LingeringClose.after(sent);
    }
    changed.run();
    return sent;
  }

  /* The connection's side. */

  void begin(HttpService service) {
    isContinueAwaited = HttpUtil.is100ContinueExpected(request);
    listener = service.begin(this);
    if (isContinueAwaited && !isStarted) {
      isContinueAwaited = false;
      var unused =
          ctx.writeAndFlush(
              new DefaultFullHttpResponse(
                  HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
  }

  void received(HttpContent part) {
    isContinueAwaited = false;
    if (!isAnswered && part.content().isReadable()) {
      listener.bodyPart(part.content());
    }
    if (part instanceof LastHttpContent) {
      isBodyRead = true;
      if (!isAnswered) {
        listener.bodyEnded();
      }
    }
  }

  void writable() {
    if (!isAnswered) {
      listener.writable();
    }
  }

  /** Notifies the service that the client is gone, unless it was answered. */
  void abandon() {
    if (!isAnswered) {
      isAnswered = true;
      isKept = false;
      listener.abandoned();
    }
  }

  /** Closes the connection, first sending the error if the response has not started. */
  void fail(Page why) {
    if (isStarted || isAnswered) {
      abandon();
      hangUp();
      return;
    }
    Listener served = listener;
    listener = SKIPS_BODY;
    served.abandoned();
    endConnection();
    send(why);
  }

  /** Lets the connection end after this answer. */
  void endConnection() {
    isKept = false;
  }

  boolean wantsBody() {
    return isBodyWanted || isAnswered;
  }

  boolean isBodyRead() {
    return isBodyRead;
  }

  boolean isAnswered() {
    return isAnswered;
  }

  boolean isKept() {
    return isKept;
  }
}
