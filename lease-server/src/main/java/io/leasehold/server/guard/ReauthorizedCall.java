package io.leasehold.server.guard;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import org.jspecify.annotations.Nullable;

/**
 * Rechecks the permissions of a call that was opened before authentication was enabled. A client
 * can keep a call open for as long as it likes. Confined to the event loop of the call.
 */
final class ReauthorizedCall<Q, A> extends SimpleForwardingServerCallListener<Q> {
  private final GuardedCall.Decisions decisions;
  private final Caller caller;
  private final ServerCall<Q, A> call;
  private @Nullable Q request;

  ReauthorizedCall(
      ServerCall.Listener<Q> service,
      GuardedCall.Decisions decisions,
      Caller caller,
      ServerCall<Q, A> call) {
    super(service);
    this.decisions = decisions;
    this.caller = caller;
    this.call = call;
  }

  @Override
  public void onMessage(Q message) {
    request = message;
    super.onMessage(message);
  }

  @Override
  public void onHalfClose() {
    Q asked = request;
    request = null;
    EtcdError refusal = asked == null ? null : decisions.refusal(caller, asked);
    if (refusal == null) {
      super.onHalfClose();
    } else {
      call.close(refusal.status(), new Metadata());
    }
  }
}
