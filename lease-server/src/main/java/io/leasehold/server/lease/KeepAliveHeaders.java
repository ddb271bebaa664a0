package io.leasehold.server.lease;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.server.call.IncarnationInterceptor;
import io.leasehold.server.call.RequireLeader;
import org.jspecify.annotations.Nullable;

/** Recognises LeaseKeepAlive streams by their HTTP/2 request headers. */
final class KeepAliveHeaders {
  private static final AsciiString PATH =
      AsciiString.of("/" + LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
  private static final AsciiString POST = AsciiString.of("POST");
  private static final AsciiString CONTENT_TYPE = AsciiString.of("content-type");
  private static final AsciiString GRPC = AsciiString.of("application/grpc");
  private static final AsciiString GRPC_PROTO = AsciiString.of("application/grpc+proto");
  private static final AsciiString ENCODING = AsciiString.of("grpc-encoding");
  private static final AsciiString IDENTITY = AsciiString.of("identity");
  private static final AsciiString TIMEOUT = AsciiString.of("grpc-timeout");
  private static final AsciiString HAS_LEADER = AsciiString.of("hasleader");
  private static final AsciiString INCARNATION =
      AsciiString.of(IncarnationHeaders.INCARNATION.name());
  private static final AsciiString TOKEN = AsciiString.of("token");
  private static final AsciiString AUTHORIZATION = AsciiString.of("authorization");
  private static final AsciiString TRUE = AsciiString.of("true");

  private KeepAliveHeaders() {}

  /** Returns whether a request opens a renewal stream without special options. */
  static boolean isOrdinary(Http2Headers request) {
    if (!PATH.contentEquals(request.path()) || !POST.contentEquals(request.method())) {
      return false;
    }
    CharSequence type = request.get(CONTENT_TYPE);
    CharSequence encoding = request.get(ENCODING);
    return type != null
        && (GRPC.contentEquals(type) || GRPC_PROTO.contentEquals(type))
        && (encoding == null || IDENTITY.contentEquals(encoding))
        && request.get(TIMEOUT) == null;
  }

  /** Returns the token that names the client's user; null when there is none. */
  static @Nullable String token(Http2Headers request) {
    CharSequence token = request.get(TOKEN);
    CharSequence found = token == null ? request.get(AUTHORIZATION) : token;
    return found == null ? null : found.toString();
  }

  /**
   * Returns whether a request leaves {@link IncarnationInterceptor} nothing to refuse or report.
   */
  static boolean knowsIncarnation(Http2Headers request, IncarnationInterceptor incarnation) {
    CharSequence expected = request.get(INCARNATION);
    return expected == null || incarnation.header().contentEquals(expected);
  }

  /** As {@link RequireLeader#isRequired}. */
  static boolean requiresLeader(Http2Headers request) {
    CharSequence value = request.get(HAS_LEADER);
    return value != null && TRUE.contentEquals(value);
  }
}
