package io.leasehold.client.internal.grpc;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.api.incarnation.IncarnationCheckedCall;
import io.leasehold.api.incarnation.IncarnationHeaders;
import java.util.concurrent.Executor;

/**
 * Confines the calls to one endpoint to the incarnation of a {@link IncarnationTracker}. Any
 * thread.
 */
final class IncarnationGuard implements ClientInterceptor {
  private final IncarnationTracker tracker;
  private final String address;

  IncarnationGuard(IncarnationTracker tracker, String address) {
    this.tracker = tracker;
    this.address = address;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel channel) {
    if (options.getOption(IncarnationProbe.IS_PROBE)) {
      return channel.newCall(method, options);
    }
    Admission admission = new Admission();
    ClientCall<Q, A> checked =
        new IncarnationCheckedCall<>(
            channel.newCall(method, options.withCallCredentials(admission)),
            tracker.pin(),
            foreign -> tracker.met(address, foreign));
    return new SimpleForwardingClientCall<>(checked) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<A>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (Failures.isLoginFailure(status)) {
                  tracker.loginFailed();
                }
                super.onClose(admission.verdict.isOk() ? status : admission.verdict, trailers);
              }
            },
            headers);
      }
    };
  }

  /**
   * Holds a request back until the tracker admits it. Only credentials can delay a call's headers.
   */
  private final class Admission extends CallCredentials {
    /** Kept here because gRPC replaces most status codes of credentials. */
    volatile Status verdict = Status.OK;

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      var unused =
          tracker
              .admit(address)
              .thenAccept(
                  status -> {
                    verdict = status;
                    if (status.isOk()) {
                      applier.apply(IncarnationHeaders.expecting(tracker.pin().expected()));
                    } else {
                      applier.fail(Status.UNAVAILABLE);
                    }
                  });
    }
  }
}
