package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests graceful shutdown of members. */
@Timeout(180)
@Tag("cluster")
final class StoppingIT {

  @TempDir Path home;

  @Test
  void memberStopsAndFailsRequestsThatWaitForALeader() throws InterruptedException {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      MemberProcess last = cluster.follower();
      List<MemberProcess> others = cluster.othersThan(last);
      others.forEach(MemberProcess::kill);
      Conditions.await(
          "the member has no leader", Duration.ofSeconds(30), () -> last.status().getLeader() == 0);
      ListenableFuture<LeaseGrantResponse> waiting =
          LeaseGrpc.newFutureStub(last.channel())
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
      // Until it is on its way to the router.
      Conditions.letPass(Duration.ofMillis(500));
      assertThat(waiting).isNotDone();

      assertThat(last.stop()).as(last.lastLines()).isZero();

      assertThat(last.logText()).doesNotContain("Exception").contains("stopped");
      assertThatThrownBy(() -> waiting.get(5, TimeUnit.SECONDS))
          .hasCauseInstanceOf(io.grpc.StatusRuntimeException.class)
          .satisfies(
              failure ->
                  assertThat(Status.fromThrowable(failure).getCode())
                      .isEqualTo(Status.Code.UNAVAILABLE));
    }
  }

  @Test
  @Tag("tools")
  void watchesOfEtcdctlSurviveAGracefulRestartOfEachMember() {
    Etcdctl.assumeInstalled();
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      String from = "--rev=" + Keys.put(cluster.leader(), "k", "before");
      // etcdctl's watches require a leader.
      List<ChildProcess> watches =
          Stream.generate(() -> Etcdctl.start(cluster.endpoints(), "watch", from, "k"))
              .limit(12)
              .toList();
      try {
        watches.forEach(watch -> watch.awaitOutput("before"));
        for (MemberProcess member : cluster.members()) {
          assertThat(member.stop()).isZero();
          cluster.startAgain(member);
        }
        Keys.put(cluster.leader(), "k", "after");
        watches.forEach(watch -> watch.awaitOutput("after"));
      } finally {
        watches.forEach(ChildProcess::close);
      }
    }
  }
}
