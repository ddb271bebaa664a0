package io.leasehold.server.call;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.server.fake.FakeReplica;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests members that are alive and cannot apply what is committed. */
final class ProgressGuardTest {
  private static ServingStatus health(TestCluster cluster, String name) {
    return HealthGrpc.newBlockingStub(cluster.channel(name))
        .check(HealthCheckRequest.getDefaultInstance())
        .getStatus();
  }

  @Test
  void stalledFollowerServesOnlyRenewalsUntilItRecovers() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1", "n2", "n3")) {
      WatchClient waiter = WatchClient.open(cluster.channel("n2"));
      waiter.created(WatchClient.key("lock", 0));
      long lease =
          cluster
              .leases("n2")
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
              .getID();
      KeepAliveClient holder = KeepAliveClient.open(cluster.channel("n2"));
      assertThat(holder.renew(lease)).isEqualTo(60);

      cluster.replica("n1").stall("the disk is stalled");
      cluster.replica("n2").stall("the disk is stalled");

      assertThat(waiter.end().getDescription()).isEqualTo(EtcdError.FELL_BEHIND.text());
      assertThat(holder.renew(lease)).isEqualTo(60);
      assertThat(KeepAliveClient.open(cluster.channel("n2")).renew(lease)).isEqualTo(60);
      assertThat(WatchClient.open(cluster.channel("n2")).end().getDescription())
          .isEqualTo(EtcdError.BEHIND.text());
      assertThat(health(cluster, "n2")).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(cluster.maintenance("n2").status(StatusRequest.getDefaultInstance()).getLeader())
          .isNotZero();
      for (String name : List.of("n1", "n2")) {
        URI page = URI.create("http://127.0.0.1:" + cluster.server(name).adminPort() + "/readyz");
        HttpResponse<String> ready =
            HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(ready.body()).contains("[-]progress failed: the disk is stalled");
      }
      assertThat(cluster.put("n1", "a leader", "goes on")).isPositive();

      cluster.elect(null);
      assertThat(holder.end().getDescription()).isEqualTo(EtcdError.FELL_BEHIND.text());

      cluster.elect("n1");
      cluster.replica("n2").stall(null);
      assertThat(cluster.put("n2", "key", "value")).isPositive();
    }
  }

  @Test
  void memberThatReplaysALongLogServesOnceItHasCaughtUp() {
    try (TestCluster cluster = TestCluster.startWithoutLeader("n1", "n2", "n3")) {
      FakeReplica replaying = cluster.replica("n2");
      replaying.backlog(ProgressGuard.BACKLOG_MAX + 1);
      replaying.barriersPass(false);
      cluster.elect("n1");

      assertThat(WatchClient.open(cluster.channel("n2")).end().getDescription()).contains("behind");
      assertThatThrownBy(() -> cluster.put("n2", "key", "value"))
          .hasMessage("UNAVAILABLE: there is no connection available");
      assertThat(health(cluster, "n2")).isEqualTo(ServingStatus.NOT_SERVING);

      // A backlog after the start is that of a busy member.
      replaying.barriersPass(true);
      await("it serves")
          .pollInterval(Duration.ofMillis(50))
          .until(() -> health(cluster, "n2") == ServingStatus.SERVING);
      assertThat(cluster.put("n2", "key", "value")).isPositive();
    }
  }
}
