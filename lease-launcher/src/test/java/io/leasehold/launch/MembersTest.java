package io.leasehold.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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

  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  /** Reports a scripted sequence of leaders, one per response, and then repeats the last. */
  private static final class Voter extends MaintenanceGrpc.MaintenanceImplBase {
    private final long id;
    private final long[] leaders;
    private final AtomicInteger asked = new AtomicInteger();

    Voter(long id, long... leaders) {
      this.id = id;
      this.leaders = leaders;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      int answer = Math.min(asked.getAndIncrement(), leaders.length - 1);
      observer.onNext(
          StatusResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setMemberId(id))
              .setLeader(leaders[answer])
              .setRaftTerm(1)
              .setRaftAppliedIndex(5)
              .build());
      observer.onCompleted();
    }
  }

  private LaunchedMember member(long pid, Voter voter) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(voter)
            .build()
            .start();
    servers.add(server);
    return new LaunchedMember("n" + voter.id, server.getPort(), pid, false);
  }

  private static LaunchedMember down(int number) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new LaunchedMember("n" + number, free.getLocalPort(), DOWN, false);
    }
  }

  @Test
  void anElectionThatIsUnderWayIsWaitedFor() throws Exception {
    List<LaunchedMember> all =
        List.of(member(RUNS, new Voter(1, 0, 0, 0, 1)), member(RUNS, new Voter(2, 0, 0, 0, 1)));
    try (Members members = new Members(all)) {
      assertThat(members.currentLeader(SECONDS_MAX).member().name()).isEqualTo("n1");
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
    List<LaunchedMember> all =
        List.of(member(RUNS, new Voter(1, 2)), member(RUNS, new Voter(2, 2)), down(3));
    try (Members members = new Members(all)) {
      assertThat(members.awaitLeader(SECONDS_MAX).member().name()).isEqualTo("n2");
    }
    try (Members members = new Members(List.of(member(RUNS, new Voter(1, 0)), down(2), down(3)))) {
      assertThatThrownBy(() -> members.awaitLeader(SECONDS_MAX))
          .hasMessage("exited while starting: n2, n3");
    }
  }

  /** As when another restart, beside this one, has just started it. */
  @Test
  void aLeaderCountsThoughItsProcessWasNotThereAtFirst() throws Exception {
    List<LaunchedMember> all =
        List.of(member(RUNS, new Voter(1, 2)), member(DOWN, new Voter(2, 2)), down(3));
    try (Members members = new Members(all)) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX))
          .map(StatusResponse::getRaftAppliedIndex)
          .contains(5L);
    }
  }

  @Test
  void whereThereCanBeNoLeaderNoneIsWaitedFor() throws Exception {
    try (Members members = new Members(List.of(member(RUNS, new Voter(1, 0)), down(2), down(3)))) {
      assertThat(members.awaitCaughtUp(members.named("n1"), SECONDS_MAX)).isEmpty();
    }
  }
}
