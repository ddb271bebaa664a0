package io.leasehold.server.gateway;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.http.BodyMemory;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the body of a gateway request within per-request and per-member limits, and splits it
 * into JSON objects.
 *
 * <p>A request keeps its memory reservation until it ends. Confined to the connection's event loop.
 */
final class RequestBodyBuffer {
  /**
   * Shorter bodies are not counted: a connection uses as much memory, and connections are limited.
   */
  private static final int UNCOUNTED_BYTES = MemoryPlan.CONNECTION_BYTES;

  /** A request is in memory as text and as the message that was read from it. */
  private static final int COPIES = 2;

  private final ByteBuf text;
  private final int bytesMax;
  private final BodyMemory memory;
  private long takenBytes;
  private boolean isReleased;

  /** How much of the text was scanned for the end of an object. */
  private int scannedBytes;

  /** Objects and lists that are open at that point. */
  private int depth;

  private boolean isInString;
  private boolean isEscaped;

  /**
   * @param text an empty buffer, which is released with this
   */
  RequestBodyBuffer(ByteBuf text, int bytesMax, BodyMemory memory) {
    this.text = text;
    this.bytesMax = bytesMax;
    this.memory = memory;
  }

  /** Reserves memory for a body of this length. Returns the reason for failure, or null. */
  @Nullable EtcdError expect(long bytes) {
    if (bytes > bytesMax) {
      return EtcdError.REQUEST_TOO_LARGE;
    }
    long needed = bytes <= UNCOUNTED_BYTES ? 0 : bytes * COPIES;
    if (needed > takenBytes) {
      if (!memory.grow(takenBytes, needed)) {
        return EtcdError.TOO_MANY_REQUESTS;
      }
      takenBytes = needed;
    }
    return null;
  }

  /**
   * Appends received bytes; the caller keeps ownership. Returns the reason for failure, or null.
   */
  @Nullable EtcdError add(ByteBuf bytes) {
    EtcdError refusal = expect((long) text.readableBytes() + bytes.readableBytes());
    if (refusal == null) {
      text.discardSomeReadBytes();
      text.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
    }
    return refusal;
  }

  /** Returns all buffered text; this object keeps ownership. */
  ByteBuf all() {
    return text;
  }

  /**
   * Removes and returns the next object. The result is valid until more is added.
   *
   * @param isComplete whether no more text will come: what is left then is returned as it is
   * @return null when no object is complete
   */
  @Nullable ByteBuf nextObject(boolean isComplete) {
    while (scannedBytes < text.readableBytes()) {
      byte next = text.getByte(text.readerIndex() + scannedBytes);
      scannedBytes++;
      if (isEndOfValue(next)) {
        return take();
      }
    }
    boolean isBlank = depth == 0 && !isInString;
    return isComplete && !isBlank ? take() : null;
  }

  private ByteBuf take() {
    ByteBuf object = text.readSlice(scannedBytes);
    scannedBytes = 0;
    depth = 0;
    isInString = false;
    isEscaped = false;
    return object;
  }

  /** A non-object ends at its first character, and the parser rejects it. */
  private boolean isEndOfValue(byte next) {
    if (isInString) {
      isInString = isEscaped || next != '"';
      isEscaped = !isEscaped && next == '\\';
      return false;
    }
    switch (next) {
      case ' ', '\t', '\r', '\n' -> {
        return false;
      }
      case '"' -> isInString = depth > 0;
      case '{', '[' -> depth++;
      case '}', ']' -> depth--;
      default -> {}
    }
    return depth <= 0;
  }

  /** Releases the memory reservation. Idempotent. */
  void release() {
    if (!isReleased) {
      isReleased = true;
      text.release();
      if (takenBytes > 0) {
        memory.release(takenBytes);
      }
    }
  }
}
