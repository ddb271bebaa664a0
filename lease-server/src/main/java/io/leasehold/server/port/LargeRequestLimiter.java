package io.leasehold.server.port;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.server.call.AnswerHeaders;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.FrameFilter;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a large request by its declared length when other requests leave no memory for it.
 * Single-frame requests pass, since the router bounds their total.
 *
 * <p>A call keeps the reservation for its largest message until it ends. Confined to the
 * connection's event loop.
 */
final class LargeRequestLimiter extends FrameFilter {
  private static final int PREFIX_BYTES = 5;

  /** Assumed expansion of a compressed message, whose real size is unknown until it is read. */
  private static final int COMPRESSION = 32;

  /** An unfinished message loses its reservation after one or two such periods without data. */
  private static final long IDLE_SECONDS = 30;

  private final RequestMemory memory;
  private final int messageBytesMax;

  private final Http2Connection.PropertyKey key;

  LargeRequestLimiter(
      RequestMemory memory, int messageBytesMax, GrpcHttp2ConnectionHandler handler) {
    super(handler);
    this.memory = memory;
    this.messageBytesMax = messageBytesMax;
    this.key = connection.newKey();
  }

  @Override
  protected void streamClosed(Http2Stream stream) {
    Messages messages = stream.getProperty(key);
    if (messages != null) {
      memory.release(messages.takenBytes);
      messages.takenBytes = 0;
      if (messages.idleCheck != null) {
        messages.idleCheck.cancel(false);
      }
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    Http2Stream stream = connection.stream(streamId);
    Messages messages = stream == null ? null : stream.getProperty(key);
    if (stream == null || (messages == null && isWhole(data))) {
      return super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }
    if (messages == null) {
      messages = new Messages();
      stream.setProperty(key, messages);
    }
    if (!messages.isRefused && !hasRoom(messages, data)) {
      refuse(ctx, stream, messages);
    }
    messages.hasNewData = true;
    planIdleCheck(ctx, stream, messages);
    // A rejected call gets no more flow-control window, and its received data is dropped.
    return messages.isRefused
        ? padding
        : super.onDataRead(ctx, streamId, data, padding, endOfStream);
  }

  /** Returns whether a frame holds one message from its beginning to its end. */
  private static boolean isWhole(ByteBuf data) {
    int bytes = data.readableBytes();
    return bytes == 0
        || (bytes >= PREFIX_BYTES
            && data.getByte(data.readerIndex()) == 0
            && data.getUnsignedInt(data.readerIndex() + 1) == bytes - PREFIX_BYTES);
  }

  private boolean hasRoom(Messages messages, ByteBuf data) {
    long longest = Math.min(messages.longestIn(data), messageBytesMax);
    if (longest <= messages.takenBytes) {
      return true;
    }
    if (!memory.grow(messages.takenBytes, longest)) {
      return false;
    }
    messages.takenBytes = longest;
    return true;
  }

  private void planIdleCheck(ChannelHandlerContext ctx, Http2Stream stream, Messages messages) {
    if (messages.idleCheck == null && messages.leftBytes > 0 && !messages.isRefused) {
      messages.hasNewData = false;
      messages.idleCheck =
          ctx.executor()
              .schedule(() -> checkIdle(ctx, stream, messages), IDLE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void checkIdle(ChannelHandlerContext ctx, Http2Stream stream, Messages messages) {
    messages.idleCheck = null;
    // A stream that has had answers may be paused by this member's own backpressure.
    if (messages.hasNewData || stream.isHeadersSent()) {
      planIdleCheck(ctx, stream, messages);
      return;
    }
    try {
      refuse(ctx, stream, messages);
      streamClosed(stream);
      ctx.channel().flush();
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
  }

  private void refuse(ChannelHandlerContext ctx, Http2Stream stream, Messages messages)
      throws Http2Exception {
    messages.isRefused = true;
    var unused =
        handler
            .encoder()
            .writeHeaders(
                ctx,
                stream.id(),
                AnswerHeaders.trailers(EtcdError.TOO_MANY_REQUESTS.status(), true),
                0,
                true,
                ctx.newPromise());
    // grpc-java has a call that will never begin.
    super.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
  }

  /** Finds the lengths in the messages of one call, however they are split into frames. */
  private static final class Messages {
    private long takenBytes;
    private boolean isRefused;
    private boolean hasNewData;
    private @Nullable Future<?> idleCheck;

    /** Remaining bytes of the current message. */
    private long leftBytes;

    private int prefixBytes;
    private boolean isCompressed;
    private long length;

    /**
     * Continues parsing, and returns the length of the longest message that begins here; 0 without
     * one.
     */
    long longestIn(ByteBuf data) {
      long longest = 0;
      int at = data.readerIndex();
      while (at < data.writerIndex()) {
        if (leftBytes > 0) {
          int passed = (int) Math.min(leftBytes, data.writerIndex() - at);
          leftBytes -= passed;
          at += passed;
          continue;
        }
        int next = data.getUnsignedByte(at++);
        if (prefixBytes == 0) {
          isCompressed = next != 0;
          length = 0;
        } else {
          length = (length << Byte.SIZE) | next;
        }
        prefixBytes++;
        if (prefixBytes == PREFIX_BYTES) {
          prefixBytes = 0;
          leftBytes = length;
          longest = Math.max(longest, isCompressed ? length * COMPRESSION : length);
        }
      }
      return longest;
    }
  }
}
