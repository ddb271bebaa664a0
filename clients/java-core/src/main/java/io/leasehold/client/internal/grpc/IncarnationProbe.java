package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.api.incarnation.IncarnationReport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks one endpoint for its incarnation. Any thread; results complete on gRPC's thread. */
public final class IncarnationProbe {
  /** Marks a probe, which {@link IncarnationGuard} lets through to any incarnation. */
  static final CallOptions.Key<Boolean> IS_PROBE =
      CallOptions.Key.createWithDefault("probe", false);

  private static final long ANSWER_SECONDS_MAX = 3;

  private IncarnationProbe() {}

  /** Returns the endpoint's report; empty if it gives none in time. Never fails. */
  public static CompletableFuture<Optional<IncarnationReport>> ask(Endpoint endpoint) {
    endpoint.retryIfFailed();
    CompletableFuture<Optional<IncarnationReport>> result = new CompletableFuture<>();
    ask(endpoint, true, result);
    return result;
  }

  private static void ask(
      Endpoint endpoint,
      boolean isAnonymous,
      CompletableFuture<Optional<IncarnationReport>> result) {
    ClientCall<StatusRequest, StatusResponse> call =
        endpoint
            .channel()
            .newCall(
                MaintenanceGrpc.getStatusMethod(),
                CallOptions.DEFAULT
                    .withOption(IS_PROBE, true)
                    .withOption(Login.IS_ANONYMOUS, isAnonymous)
                    .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(StatusResponse status) {
            result.complete(Optional.of(IncarnationReport.of(status)));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            Optional<IncarnationReport> report = IncarnationReport.of(trailers);
            if (report.isEmpty() && isAnonymous && Failures.isRefusal(status)) {
              // A server that ignores the header shows its status to users only.
              ask(endpoint, false, result);
            } else {
              result.complete(report);
            }
          }
        },
        IncarnationHeaders.expecting(IncarnationHeaders.NONE));
    call.request(2);
    call.sendMessage(StatusRequest.getDefaultInstance());
    call.halfClose();
  }
}
