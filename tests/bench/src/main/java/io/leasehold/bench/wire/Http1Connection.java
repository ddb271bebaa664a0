package io.leasehold.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Posts JSON to one path over HTTP/1.1, one request at a time, and keeps the connection open
 * between requests. The first request opens it, and so does the next one after it was closed.
 * Confined to its event loop.
 */
public final class Http1Connection {
  /** Receives the outcome of a request, on the event loop. */
  public interface Listener {
    /**
     * Receives a response.
     *
     * @param status the HTTP status
     * @param refusal the body if the status is not 200; else empty
     */
    void answered(int status, byte[] refusal, long nowNanos);

    /** No answer will come. */
    void unanswered(String reason, long nowNanos);
  }

  /** Enough for the length of a request and the empty line after it. */
  private static final int LENGTH_BYTES_MAX = 16;

  private final EventLoop loop;
  private final InetSocketAddress address;
  private final @Nullable SslContext tls;

  /** The request head without the content length; identical for every request. */
  private final byte[] head;

  private @Nullable Channel channel;
  private @Nullable Listener waiting;
  private boolean isClosed;

  /**
   * @param tls null for plain text
   * @param path such as {@code /v3/kv/put}
   */
  public Http1Connection(
      EventLoop loop, InetSocketAddress address, @Nullable SslContext tls, String path) {
    this.loop = loop;
    this.address = address;
    this.tls = tls;
    this.head =
        String.join(
                "\r\n",
                "POST " + path + " HTTP/1.1",
                "host: localhost",
                "content-type: application/json",
                "content-length: ")
            .getBytes(StandardCharsets.US_ASCII);
  }

  public EventLoop eventLoop() {
    return loop;
  }

  /** Sends a request. The previous one must have completed. */
  public void post(byte[] content, Listener listener) {
    if (waiting != null) {
      throw new IllegalStateException("the last request has no answer yet");
    }
    waiting = listener;
    Channel current = channel;
    if (current != null && current.isActive()) {
      send(current, content);
    } else {
      connectAndSend(content);
    }
  }

  private void connectAndSend(byte[] content) {
    channel = null;
    // This is a benchmark, so responses are not validated.
    HttpResponseDecoder decoder =
        new HttpResponseDecoder(new HttpDecoderConfig().setValidateHeaders(false));
    var unused =
        LoadEventLoops.open(loop, address, tls, decoder, new Answers())
            .whenComplete(
                (connected, failure) -> {
                  if (connected == null) {
                    fail("cannot connect: " + failure.getMessage());
                  } else if (isClosed) {
                    close(connected);
                    fail("closed");
                  } else {
                    channel = connected;
                    send(connected, content);
                  }
                });
  }

  private void send(Channel to, byte[] content) {
    ByteBuf request = to.alloc().buffer(head.length + LENGTH_BYTES_MAX + content.length);
    request.writeBytes(head);
    ByteBufUtil.writeAscii(request, content.length + "\r\n\r\n");
    request.writeBytes(content);
    ChannelFuture unused = to.writeAndFlush(request, to.voidPromise());
  }

  /** Closes the connection for good. */
  public void close() {
    isClosed = true;
    if (channel != null) {
      close(channel);
    }
  }

  private static void close(Channel closing) {
    ChannelFuture unused = closing.close();
  }

  /** Closes a channel, and fails the request that was sent on it. */
  private void drop(Channel broken, String reason) {
    close(broken);
    // A request may already be waiting for the next channel.
    if (broken.equals(channel)) {
      channel = null;
      fail(reason);
    }
  }

  private void fail(String reason) {
    Listener listener = waiting;
    if (listener != null) {
      waiting = null;
      listener.unanswered(reason, System.nanoTime());
    }
  }

  /** Reads the answers on one channel. */
  private final class Answers extends ChannelInboundHandlerAdapter {
    private final ByteArrayOutputStream refusal = new ByteArrayOutputStream();
    private int status;
    private boolean isLast;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      try {
        DecoderResult result = ((HttpObject) message).decoderResult();
        if (result.isFailure()) {
          drop(ctx.channel(), "not an answer of HTTP/1.1: " + result.cause());
          return;
        }
        if (message instanceof HttpResponse response) {
          status = response.status().code();
          isLast = !HttpUtil.isKeepAlive(response);
        }
        if (message instanceof HttpContent part && status != HttpURLConnection.HTTP_OK) {
          refusal.writeBytes(ByteBufUtil.getBytes(part.content()));
        }
        if (message instanceof LastHttpContent) {
          end(ctx);
        }
      } finally {
        ReferenceCountUtil.release(message);
      }
    }

    private void end(ChannelHandlerContext ctx) {
      if (isLast) {
        // The listener may send the next request at once, which needs another channel.
        channel = null;
        close(ctx.channel());
      }
      byte[] content = refusal.toByteArray();
      refusal.reset();
      Listener listener = waiting;
      if (listener != null) {
        waiting = null;
        listener.answered(status, content, System.nanoTime());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      drop(ctx.channel(), "disconnected");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      drop(ctx.channel(), String.valueOf(cause.getMessage()));
    }
  }
}
