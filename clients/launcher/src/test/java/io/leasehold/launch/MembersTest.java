package io.leasehold.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.start.StubMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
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
  private String member(long id, long pid, long... leaders) {
    AtomicInteger asked = new AtomicInteger();
    StubMember server =
        new StubMember()
            .on(
                MaintenanceGrpc.getStatusMethod(),
                request ->
                    status(id, leaders[Math.min(asked.getAndIncrement(), leaders.length - 1)]));
    servers.add(server);
    return "n" + id + "=" + server.port() + "=" + pid;
  }

  static StatusResponse status(long id, long leader) {
    return StatusResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setMemberId(id))
        .setLeader(leader)
        .setRaftTerm(1)
        .setRaftAppliedIndex(5)
        .build();
  }

  private static String down(int number) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "n" + number + "=" + free.getLocalPort() + "=" + DOWN;
    }
  }

  @Test
  void anElectionThatIsUnderWayIsWaitedFor() throws Exception {
    List<String> all = List.of(member(1, RUNS, 0, 0, 0, 1), member(2, RUNS, 0, 0, 0, 1));
    try (Members members = new Members(all)) {
      assertThat(members.currentLeader(SECONDS_MAX).name()).isEqualTo("n1");
    }
  }

  @Test
  void doesNotWaitIfNoMemberIsRunning() throws Exception {
    try (Members members = new Members(List.of(down(1), down(2), down(3)))) {
      assertThatThrownBy(() -> members.currentLeader(SECONDS_MAX))
          .isInstanceOf(LaunchException.class)
          .hasMessageStartingWith("no member runs; see ./leasehold status");
    }
  }

  @Test
  void aMinorityThatExitedDoesNotStopTheOthers() throws Exception {
    List<String> all = List.of(member(1, RUNS, 2), member(2, RUNS, 2), down(3));
    try (Members members = new Members(all)) {
      assertThat(members.awaitLeader(SECONDS_MAX).name()).isEqualTo("n2");
    }
    try (Members members = new Members(List.of(member(1, RUNS, 0), down(2), down(3)))) {
      assertThatThrownBy(() -> members.awaitLeader(SECONDS_MAX))
          .hasMessage("exited while starting: n2, n3");
    }
  }

  /** As when another restart, beside this one, has just started it. */
  @Test
  void aLeaderCountsThoughItsProcessWasNotThereAtFirst() throws Exception {
    List<String> all = List.of(member(1, RUNS, 2), member(2, DOWN, 2), down(3));
    try (Members members = new Members(all)) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX))
          .map(StatusResponse::getRaftAppliedIndex)
          .contains(5L);
    }
  }

  @Test
  void whereThereCanBeNoLeaderNoneIsWaitedFor() throws Exception {
    try (Members members = new Members(List.of(member(1, RUNS, 0), down(2), down(3)))) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX)).isEmpty();
    }
  }
}
