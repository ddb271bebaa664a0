package io.leasehold.server.gateway;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;

/**
 * Lists the formats in which the JSON gateway streams responses: JSON lines or server-sent events.
 */
enum StreamFormat {
  /** A line of JSON for each message, as from etcd's gateway. */
  LINES("application/json"),

  /** Server-sent events, for web pages. */
  EVENTS("text/event-stream");

  private static final ByteBuf BEFORE = constant("data: ");

  /** The line already ends in a newline; an empty line after it ends the event. */
  private static final ByteBuf AFTER = constant("\n");

  private final String contentType;

  StreamFormat(String contentType) {
    this.contentType = contentType;
  }

  private static ByteBuf constant(String text) {
    return Unpooled.unreleasableBuffer(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  /** Returns the form that a request asks for. */
  static StreamFormat of(HttpHeaders headers) {
    return headers.containsValue(HttpHeaderNames.ACCEPT, EVENTS.contentType, true) ? EVENTS : LINES;
  }

  String contentType() {
    return contentType;
  }

  /** Returns a line as it is sent. The line is released with the result. */
  ByteBuf framed(ByteBuf line) {
    return this == LINES
        ? line
        : Unpooled.wrappedBuffer(BEFORE.duplicate(), line, AFTER.duplicate());
  }
}
