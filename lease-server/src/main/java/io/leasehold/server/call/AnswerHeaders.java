package io.leasehold.server.call;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;

/**
 * Builds the HTTP/2 headers and trailers of gRPC responses that are written directly as frames,
 * bypassing grpc-java.
 */
public final class AnswerHeaders {
  private static final AsciiString GRPC_STATUS = AsciiString.of("grpc-status");
  private static final AsciiString GRPC_MESSAGE = AsciiString.of("grpc-message");

  /** The headers sent before the first response. */
  public static final Http2Headers RESPONSE =
      ReadOnlyHttp2Headers.serverHeaders(
          false,
          AsciiString.of("200"),
          AsciiString.of("content-type"),
          AsciiString.of("application/grpc"));

  private AnswerHeaders() {}

  /**
   * Returns the trailers that end a stream.
   *
   * @param isFirst whether nothing was sent before them
   */
  public static Http2Headers trailers(Status status, boolean isFirst) {
    Http2Headers trailers = new DefaultHttp2Headers(false);
    if (isFirst) {
      trailers.setAll(RESPONSE);
    }
    trailers.set(GRPC_STATUS, AsciiString.of(Integer.toString(status.getCode().value())));
    if (status.getDescription() != null) {
      trailers.set(GRPC_MESSAGE, percentEncoded(status.getDescription()));
    }
    return trailers;
  }

  /** Encodes a status message as gRPC requires: printable ASCII except the percent sign. */
  private static AsciiString percentEncoded(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    StringBuilder encoded = new StringBuilder(bytes.length);
    for (byte next : bytes) {
      if (next >= ' ' && next <= '~' && next != '%') {
        encoded.append((char) next);
      } else {
        encoded.append(String.format("%%%02X", next));
      }
    }
    return AsciiString.of(encoded);
  }
}
