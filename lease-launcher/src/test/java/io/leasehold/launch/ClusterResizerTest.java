package io.leasehold.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the requests sent to in-process members when members are added and removed. */
@Timeout(60)
final class ClusterResizerTest {
  private static final long RUNS = ProcessHandle.current().pid();
  private static final long LEADER = 1;
  private static final long SECONDS_MAX = 10;

  private final List<Server> servers = new ArrayList<>();

  /** The cluster as all members here know it. */
  private final List<io.leasehold.api.etcdserverpb.Member> cluster = new CopyOnWriteArrayList<>();

  /** Which member was asked for what. */
  private final List<String> asked = new CopyOnWriteArrayList<>();

  private final AtomicInteger listed = new AtomicInteger();
  private LaunchedMember leader;
  private LaunchedMember follower;
  private Members members;

  @BeforeEach
  void start() throws IOException {
    leader = member(LEADER);
    follower = member(2);
    members = new Members(List.of(leader, follower));
  }

  @AfterEach
  void stop() {
    members.close();
    servers.forEach(Server::shutdownNow);
  }

  private LaunchedMember member(long id) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Says(id))
            .addService(new Changes(id))
            .build()
            .start();
    servers.add(server);
    LaunchedMember member = new LaunchedMember("n" + id, server.getPort(), RUNS, false);
    cluster.add(known(id, "n" + id, member.peerPort()).build());
    return member;
  }

  private static io.leasehold.api.etcdserverpb.Member.Builder known(
      long id, String name, int peerPort) {
    return io.leasehold.api.etcdserverpb.Member.newBuilder()
        .setID(id)
        .setName(name)
        .addPeerURLs("http://127.0.0.1:" + peerPort);
  }

  private static <T> void say(StreamObserver<T> observer, T answer) {
    observer.onNext(answer);
    observer.onCompleted();
  }

  private static final class Says extends MaintenanceGrpc.MaintenanceImplBase {
    private final long id;

    Says(long id) {
      this.id = id;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      say(
          observer,
          StatusResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setMemberId(id))
              .setLeader(LEADER)
              .setRaftTerm(1)
              .build());
    }
  }

  private final class Changes extends ClusterGrpc.ClusterImplBase {
    private final long id;

    Changes(long id) {
      this.id = id;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
      int before = listed.getAndIncrement();
      // A learner gets its vote after a while.
      for (int i = 0; i < cluster.size() && before > 2; i++) {
        cluster.set(i, cluster.get(i).toBuilder().setIsLearner(false).build());
      }
      say(observer, MemberListResponse.newBuilder().addAllMembers(cluster).build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
      asked.add(id + " adds " + request.getPeerURLsList());
      say(observer, MemberAddResponse.getDefaultInstance());
    }

    @Override
    public void memberRemove(
        MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
      asked.add(id + " removes " + request.getID());
      if (request.getID() == LEADER) {
        say(observer, MemberRemoveResponse.getDefaultInstance());
      } else {
        observer.onError(
            Status.UNAVAILABLE.withDescription("too few members").asRuntimeException());
      }
    }
  }

  @Test
  void memberIsAddedOnce() throws Exception {
    LaunchedMember added = new LaunchedMember("n3", 12_000, 0, false);
    new ClusterResizer(members).add(added);
    assertThat(asked).containsExactly("1 adds [http://127.0.0.1:12001]");
    cluster.add(known(3, "", 12_001).build());
    new ClusterResizer(members).add(added);
    assertThat(asked).hasSize(1);
  }

  @Test
  void oneThatStaysIsAskedToRemoveAMember() throws Exception {
    new ClusterResizer(members).remove(leader);
    assertThat(asked).containsExactly("2 removes 1");
    assertThatThrownBy(() -> new ClusterResizer(members).remove(follower))
        .isInstanceOf(LaunchException.class)
        .hasMessage("n1 answered: too few members");
    cluster.clear();
    new ClusterResizer(members).remove(follower);
    assertThat(asked).hasSize(2);
  }

  @Test
  void aVoteIsWaitedFor() throws Exception {
    LaunchedMember added = new LaunchedMember("n3", 12_000, RUNS, false);
    cluster.add(known(3, "n3", 12_001).setIsLearner(true).build());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new ClusterResizer(members)
        .awaitVote(added, SECONDS_MAX, new PrintStream(out, true, StandardCharsets.UTF_8));
    assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("n3 has caught up and votes");
    assertThat(listed.get()).isGreaterThan(2);
    assertThatThrownBy(
            () ->
                new ClusterResizer(members)
                    .awaitVote(new LaunchedMember("n4", 12_010, 0, false), SECONDS_MAX, System.out))
        .hasMessage("member n4 exited while joining");
  }
}
