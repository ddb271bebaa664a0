package io.leasehold.server.lease;

import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.AnswerHeaders;
import io.leasehold.server.call.ExceptionInterceptor;
import io.leasehold.server.call.FrameFilter;
import io.leasehold.server.metrics.CallMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Intercepts the LeaseKeepAlive streams of one connection and serves them directly from HTTP/2
 * frames, which costs less than grpc-java does. HTTP/2 itself, with its flow control and its
 * limits, stays with the connection's handler, and so do all other calls: they are passed on. A
 * renewal stream that asks for special options is passed on, too, and served by {@link
 * GrpcKeepAlive}.
 *
 * <p>Renewals are processed together once all available input has been read. Confined to the event
 * loop, except for {@link #later}.
 */
public final class KeepAliveFrames extends FrameFilter {
  private static final Logger LOG = LoggerFactory.getLogger(KeepAliveFrames.class);

  /** Enough for the answers to a handful of renewals. */
  private static final int BUFFER_BYTES = 256;

  private final RenewalContext shared;
  private final BypassedInterceptors bypassed;
  private final int requestBytesMax;

  private final Http2Connection.PropertyKey key;

  /** The handler's place in the pipeline, known when the first stream opens. */
  private @Nullable ChannelHandlerContext context;

  /** Streams with work to do when the read completes. */
  private final List<FramedKeepAlive> touched = new ArrayList<>();

  /** Tasks that other threads have queued for streams. */
  private final Queue<Late> late = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean isLatePlanned = new AtomicBoolean();

  private long[] ttls = new long[64];
  private final KeepAliveCodec messages = new KeepAliveCodec();

  /**
   * @param requestBytesMax the largest message a client may send
   */
  public KeepAliveFrames(
      RenewalContext shared,
      BypassedInterceptors bypassed,
      int requestBytesMax,
      GrpcHttp2ConnectionHandler handler) {
    super(handler);
    this.shared = shared;
    this.bypassed = bypassed;
    this.requestBytesMax = requestBytesMax;
    this.key = connection.newKey();
  }

  @Override
  protected void streamClosed(Http2Stream stream) {
    FramedKeepAlive closed = stream.getProperty(key);
    if (closed != null) {
      closed.closed();
    }
  }

  /* ------------------------------------------------------------ what clients send */

  /* Netty's decoder calls this overload for all headers, with or without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    if (!isTakenHere(ctx, streamId, headers, endOfStream)) {
      super.onHeadersRead(
          ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream);
    }
  }

  private boolean isTakenHere(
      ChannelHandlerContext ctx, int streamId, Http2Headers headers, boolean endOfStream) {
    FramedKeepAlive stream = find(streamId);
    if (stream != null) {
      // Headers after the first end the client's side; HTTP/2 lets no others through.
      received(stream, Unpooled.EMPTY_BUFFER, true);
      return true;
    }
    if (endOfStream || !isServedHere(headers)) {
      return false;
    }
    Caller caller = bypassed.callers().ofRenewals(ctx.channel(), KeepAliveHeaders.token(headers));
    if (caller == null || (caller.isAsked() && caller.user().isEmpty())) {
      return false; // gRPC will refuse it and write the audit log
    }
    open(ctx, streamId, headers, caller);
    return true;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    FramedKeepAlive stream = find(streamId);
    if (stream == null) {
      return super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }
    received(stream, data, endOfStream);
    // The rest of the window is returned once the responses are written.
    return padding;
  }

  private void received(FramedKeepAlive stream, ByteBuf data, boolean isLast) {
    guarded(stream, () -> stream.received(data, isLast));
    touched.add(stream);
  }

  private @Nullable FramedKeepAlive find(int streamId) {
    Http2Stream stream = connection.stream(streamId);
    return stream == null ? null : stream.getProperty(key);
  }

  private boolean isServedHere(Http2Headers headers) {
    return KeepAliveHeaders.isOrdinary(headers)
        && KeepAliveHeaders.knowsIncarnation(headers, bypassed.incarnation())
        && !bypassed.progress().refusesRenewals()
        && !(KeepAliveHeaders.requiresLeader(headers) && bypassed.requireLeader().refuses());
  }

  private void open(ChannelHandlerContext ctx, int streamId, Http2Headers headers, Caller caller) {
    if (context == null) {
      context = ctx;
      // Receives read-complete just before the connection's handler, which then flushes the writes.
      ctx.pipeline().addBefore(ctx.name(), null, new ReadEnd());
    }
    Http2Stream stream = connection.stream(streamId);
    CallMetrics.Call counted = bypassed.calls().started(LeaseGrpc.getLeaseKeepAliveMethod());
    FramedKeepAlive opened =
        new FramedKeepAlive(shared, caller, this, stream, counted, requestBytesMax);
    stream.setProperty(key, opened);
    opened.opened(KeepAliveHeaders.requiresLeader(headers));
  }

  /* ------------------------------------------------------------ answers */

  /** Called when all available input has been read. */
  private void readEnded() {
    for (int i = 0; i < touched.size(); i++) {
      FramedKeepAlive stream = touched.get(i);
      guarded(stream, stream::answerAsked);
    }
    drainLate();
    sendTouched();
  }

  /**
   * Runs a stream's task on the event loop, in call order. Any thread. The task may never run if
   * the connection has closed.
   */
  void later(FramedKeepAlive stream, Runnable action) {
    late.add(new Late(stream, action));
    if (isLatePlanned.compareAndSet(false, true)) {
      try {
        context().executor().execute(this::lateEnded);
      } catch (RejectedExecutionException e) {
        LOG.debug("the port was closed before an answer could be given");
      }
    }
  }

  private void lateEnded() {
    drainLate();
    sendTouched();
    context().pipeline().channel().flush();
  }

  private void drainLate() {
    isLatePlanned.set(false);
    for (Late next = late.poll(); next != null; next = late.poll()) {
      guarded(next.stream(), next.action());
      touched.add(next.stream());
    }
  }

  private void sendTouched() {
    // A stream that was touched more than once has nothing left to send the second time.
    for (int i = 0; i < touched.size(); i++) {
      FramedKeepAlive stream = touched.get(i);
      guarded(stream, stream::send);
    }
    touched.clear();
  }

  /** Catches unexpected exceptions, like {@link ExceptionInterceptor}. */
  private static void guarded(FramedKeepAlive stream, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("a stream of renewals failed unexpectedly", e);
      stream.finish(ExceptionInterceptor.INTERNAL);
    }
  }

  /* ------------------------------------------------------------ what streams need */

  KeepAliveCodec messages() {
    return messages;
  }

  /** Returns a buffer for this many router results, valid until the next call. */
  long[] ttls(int count) {
    if (ttls.length < count) {
      ttls = new long[Math.max(count, ttls.length * 2)];
    }
    return ttls;
  }

  ByteBuf newBuffer() {
    return context().alloc().buffer(BUFFER_BYTES);
  }

  /* A write's outcome is reported to its listener, and to the stream when it closes. */

  void writeAnswers(FramedKeepAlive stream, ByteBuf answers, boolean isFirst, int count) {
    if (isFirst) {
      writeHeaders(stream, AnswerHeaders.RESPONSE, false, context().newPromise());
    }
    ChannelPromise out = context().newPromise();
    var unused = out.addListener(done -> stream.sent(count));
    var unusedToo =
        handler.encoder().writeData(context(), stream.stream().id(), answers, 0, false, out);
  }

  void writeEnd(FramedKeepAlive stream, Status status, boolean isFirst) {
    Http2Headers trailers = AnswerHeaders.trailers(status, isFirst);
    ChannelPromise out = context().newPromise();
    // A client that has not half-closed may still be sending, and half-closes when it reads this.
    // Closing the stream earlier would trigger a reset for each in-flight frame.
    var unused =
        out.addListener(
            done -> {
              if (!done.isSuccess()) {
                handler.closeStream(stream.stream(), out);
              }
            });
    writeHeaders(stream, trailers, true, out);
  }

  private void writeHeaders(
      FramedKeepAlive stream, Http2Headers headers, boolean isLast, ChannelPromise out) {
    var unused =
        handler.encoder().writeHeaders(context(), stream.stream().id(), headers, 0, isLast, out);
  }

  /** Adds this many bytes to the client's flow-control window. */
  void giveCredit(Http2Stream stream, int bytes) {
    try {
      if (connection.local().flowController().consumeBytes(stream, bytes)) {
        context().pipeline().channel().flush();
      }
    } catch (Http2Exception e) {
      handler.onError(context(), true, e);
    }
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(context, "no stream was opened");
  }

  private record Late(FramedKeepAlive stream, Runnable action) {}

  private final class ReadEnd extends ChannelInboundHandlerAdapter {
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      readEnded();
      ctx.fireChannelReadComplete();
    }
  }
}
