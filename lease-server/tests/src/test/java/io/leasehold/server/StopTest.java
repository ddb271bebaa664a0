package io.leasehold.server;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.route.RequestFailure;
import org.junit.jupiter.api.Test;

final class StopTest {
  @Test
  void stoppingMemberFailsPendingRequestsWithUnavailable() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      cluster.replica("n1").holdApply(true);

      ListenableFuture<PutResponse> waiting =
          KVGrpc.newFutureStub(cluster.channel("n1")).put(putRequest("key", "key").build());
      await().until(() -> cluster.metric("n1", "leasehold_requests_waiting") == 1);

      cluster.server("n1").close();

      Status status = Status.fromThrowable(catchThrowable(waiting::get));
      assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      // gRPC's own words would say that the server was shut down over the call.
      assertThat(status.getDescription())
          .isEqualTo(EtcdError.of(RequestFailure.STOPPING).status().getDescription());
    }
  }
}
