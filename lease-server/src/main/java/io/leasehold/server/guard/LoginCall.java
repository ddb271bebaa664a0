package io.leasehold.server.guard;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;

/** Adds the token's TTL to a login response, since etcd's response has no field for it. */
final class LoginCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private static final Metadata.Key<String> TOKEN_TTL =
      Metadata.Key.of("leasehold-token-ttl-ms", Metadata.ASCII_STRING_MARSHALLER);

  private final long ttlMillis;

  LoginCall(ServerCall<Q, A> call, long ttlMillis) {
    super(call);
    this.ttlMillis = ttlMillis;
  }

  @Override
  public void sendHeaders(Metadata headers) {
    headers.put(TOKEN_TTL, Long.toString(ttlMillis));
    super.sendHeaders(headers);
  }
}
