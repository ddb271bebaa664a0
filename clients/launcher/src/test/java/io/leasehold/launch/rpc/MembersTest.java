package io.leasehold.launch.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.start.StubMember;
import io.leasehold.launch.ClusterApi;
import io.leasehold.launch.ClusterApi.Member;
import io.leasehold.launch.LaunchException;
import io.leasehold.sockets.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests finding the leader and waiting for members, against in-process members. */
@Timeout(60)
final class MembersTest {
  private static final long RUNS = ProcessHandle.current().pid();
  private static final long DOWN = 0;

  /** Far more than an answer takes; what should not be waited for fails after it. */
  private static final long SECONDS_MAX = 10;

  private final List<StubMember> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(StubMember::close);
  }

  /** Starts a member that reports one of these leaders in each response, and repeats the last. */
  private Member member(long id, long pid, long... leaders) {
    AtomicInteger asked = new AtomicInteger();
    StubMember server =
        new StubMember()
            .on(
                MaintenanceGrpc.getStatusMethod(),
                request ->
                    status(id, leaders[Math.min(asked.getAndIncrement(), leaders.length - 1)]));
    servers.add(server);
    return new Member("n" + id, server.port(), pid, false);
  }

  static Members connect(Member... all) {
    return new Members(
        new ClusterApi.Cluster(List.of(all), Optional.empty(), words -> "./leasehold " + words));
  }

  static StatusResponse status(long id, long leader) {
    return StatusResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setMemberId(id))
        .setLeader(leader)
        .setRaftTerm(1)
        .setRaftAppliedIndex(5)
        .build();
  }

  private static Member down(int number) {
    return new Member("n" + number, FreePorts.run(1), DOWN, false);
  }

  @Test
  void anElectionThatIsUnderWayIsWaitedFor() throws Exception {
    try (Members members = connect(member(1, RUNS, 0, 0, 0, 1), member(2, RUNS, 0, 0, 0, 1))) {
      assertThat(members.currentLeader().name()).isEqualTo("n1");
    }
  }

  @Test
  void doesNotWaitIfNoMemberIsRunning() throws Exception {
    try (Members members = connect(down(1), down(2), down(3))) {
      assertThatThrownBy(() -> members.currentLeader())
          .isInstanceOf(LaunchException.class)
          .hasMessageStartingWith("no member runs; see ./leasehold status");
    }
  }

  @Test
  void aMinorityThatExitedDoesNotStopTheOthers() throws Exception {
    try (Members members = connect(member(1, RUNS, 2), member(2, RUNS, 2), down(3))) {
      assertThat(members.awaitLeader(SECONDS_MAX).name()).isEqualTo("n2");
    }
    try (Members members = connect(member(1, RUNS, 0), down(2), down(3))) {
      assertThatThrownBy(() -> members.awaitLeader(SECONDS_MAX))
          .hasMessage("exited while starting: n2, n3");
    }
  }

  /** As when another restart, beside this one, has just started it. */
  @Test
  void leaderIsUsedEvenIfItsProcessWasDownAtFirst() throws Exception {
    try (Members members = connect(member(1, RUNS, 2), member(2, DOWN, 2), down(3))) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX))
          .map(StatusResponse::getRaftAppliedIndex)
          .contains(5L);
    }
  }

  @Test
  void doesNotWaitForALeaderWithoutAQuorum() throws Exception {
    try (Members members = connect(member(1, RUNS, 0), down(2), down(3))) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX)).isEmpty();
    }
  }
}
