package io.leasehold.jepsen.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Detects whether a call reached a connection; if not, it cannot have been executed. In doubt, it
 * counts as sent.
 */
final class SendTracer extends ClientStreamTracer.Factory {
  private volatile boolean maybeSent;

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transport, Metadata sent) {
        maybeSent = true;
      }
    };
  }

  CallOptions on(CallOptions options) {
    return options.withStreamTracerFactory(this);
  }

  boolean maybeSent() {
    return maybeSent;
  }
}
