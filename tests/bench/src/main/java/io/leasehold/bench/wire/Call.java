package io.leasehold.bench.wire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Represents one gRPC call of the benchmark's minimal HTTP/2 client. Confined to the connection's
 * event loop.
 */
public final class Call {
  private final BenchConnection connection;
  private final int streamId;
  private final CallListener listener;
  private final MessageReader answers;

  /** The stream's current flow-control window for sending. */
  private long window;

  private int received;
  private @Nullable ArrayDeque<byte[]> held;
  private boolean isEndHeld;

  Call(BenchConnection connection, int streamId, int window, CallListener listener) {
    this.connection = connection;
    this.streamId = streamId;
    this.window = window;
    this.listener = listener;
    this.answers =
        new MessageReader(
            (in, begin, length) -> listener.message(in, begin, length, connection.nowNanos()));
  }

  int streamId() {
    return streamId;
  }

  /**
   * Sends a message, or buffers it until it fits the peer's window. Call {@link
   * BenchConnection#flush} afterwards.
   *
   * @param message must fit every peer's initial window
   */
  public void send(byte[] message) {
    send(message, false);
  }

  void send(byte[] message, boolean isLast) {
    int length = MessageReader.PREFIX_BYTES + message.length;
    if (length > Http2Handler.DEFAULT_WINDOW) {
      throw new IllegalArgumentException("a message of " + message.length + " bytes: too long");
    }
    if (held != null || length > window || length > connection.window()) {
      if (held == null) {
        held = new ArrayDeque<>();
        connection.hold(this);
      }
      held.add(message);
      isEndHeld |= isLast;
      return;
    }
    window -= length;
    connection.spend(length);
    write(message, isLast);
  }

  /** In as few frames as can be. */
  private void write(byte[] message, boolean isLast) {
    int length = MessageReader.PREFIX_BYTES + message.length;
    int now = Math.min(length, Http2Handler.FRAME_BYTES_MAX);
    int sent = now - MessageReader.PREFIX_BYTES;
    frame(now, isLast && now == length)
        .writeByte(0)
        .writeInt(message.length)
        .writeBytes(message, 0, sent);
    while (sent < message.length) {
      now = Math.min(message.length - sent, Http2Handler.FRAME_BYTES_MAX);
      frame(now, isLast && sent + now == message.length).writeBytes(message, sent, now);
      sent += now;
    }
  }

  @CanIgnoreReturnValue
  private ByteBuf frame(int length, boolean isLast) {
    int flags = isLast ? Http2Handler.END_STREAM : 0;
    return connection.frame(length, Http2Handler.DATA, flags, streamId);
  }

  /** Says that nothing more will be sent. */
  public void end() {
    if (held == null) {
      frame(0, true);
    } else {
      isEndHeld = true;
    }
  }

  /** Cancels the call without notifying its listener. */
  public void cancel() {
    connection.cancel(this);
    answers.release();
  }

  void widen(int bytes) {
    window += bytes;
  }

  /** Sends buffered messages as far as the peer's window allows, and keeps the rest. */
  void sendHeld(ArrayDeque<byte[]> messages) {
    boolean endsHere = isEndHeld;
    held = null;
    isEndHeld = false;
    for (byte[] message = messages.poll(); message != null; message = messages.poll()) {
      send(message, endsHere && messages.isEmpty());
      if (held != null) {
        held.addAll(messages);
        isEndHeld = endsHere;
        return;
      }
    }
  }

  @Nullable ArrayDeque<byte[]> held() {
    return held;
  }

  void data(ByteBuf in, int begin, int length, int windowBytes) {
    received += windowBytes;
    if (received >= Http2Handler.WINDOW_STEP) {
      connection.writeWindowUpdate(streamId, received);
      received = 0;
    }
    answers.data(in, begin, length);
  }

  void closed(Status.Code code, String message, long nowNanos) {
    answers.release();
    listener.closed(code, message, nowNanos);
  }
}
