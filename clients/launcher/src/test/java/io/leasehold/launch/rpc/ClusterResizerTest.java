package io.leasehold.launch.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.cli.start.StubMember;
import io.leasehold.launch.ClusterApi;
import io.leasehold.launch.LaunchException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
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

  private final List<StubMember> servers = new ArrayList<>();

  /** The cluster as all members here know it. */
  private final List<Member> cluster = new CopyOnWriteArrayList<>();

  /** Which member was asked for what. */
  private final List<String> asked = new CopyOnWriteArrayList<>();

  private final AtomicInteger listed = new AtomicInteger();
  private MemberClient leader;
  private MemberClient follower;
  private Members members;

  @BeforeEach
  void start() {
    members = MembersTest.connect(start(LEADER), start(2));
    leader = members.named("n1");
    follower = members.named("n2");
  }

  @AfterEach
  void stop() {
    members.close();
    servers.forEach(StubMember::close);
  }

  private ClusterApi.Member start(long id) {
    StubMember server =
        new StubMember()
            .on(MaintenanceGrpc.getStatusMethod(), request -> MembersTest.status(id, LEADER))
            .on(ClusterGrpc.getMemberListMethod(), request -> list())
            .on(ClusterGrpc.getMemberAddMethod(), request -> add(id, request))
            .on(ClusterGrpc.getMemberRemoveMethod(), request -> remove(id, request));
    servers.add(server);
    cluster.add(known(id, "n" + id, server.port() + 1).build());
    return new ClusterApi.Member("n" + id, server.port(), RUNS, false);
  }

  private MemberClient joiner(String name, int port, long pid) {
    return new MemberClient(leader.client(), name, port, pid, false);
  }

  private static Member.Builder known(long id, String name, int peerPort) {
    return Member.newBuilder().setID(id).setName(name).addPeerURLs("http://127.0.0.1:" + peerPort);
  }

  private MemberListResponse list() {
    // A learner gets its vote after a while.
    if (listed.getAndIncrement() > 2) {
      cluster.replaceAll(member -> member.toBuilder().setIsLearner(false).build());
    }
    return MemberListResponse.newBuilder().addAllMembers(cluster).build();
  }

  private MemberAddResponse add(long id, MemberAddRequest request) {
    asked.add(id + " adds " + request.getPeerURLsList());
    return MemberAddResponse.getDefaultInstance();
  }

  private MemberRemoveResponse remove(long id, MemberRemoveRequest request) {
    asked.add(id + " removes " + request.getID());
    if (request.getID() != LEADER) {
      throw Status.UNAVAILABLE.withDescription("too few members").asRuntimeException();
    }
    return MemberRemoveResponse.getDefaultInstance();
  }

  @Test
  void memberIsAddedOnce() throws Exception {
    MemberClient added = joiner("n3", 12_000, 0);
    new ClusterResizer(members).add(added);
    assertThat(asked).containsExactly("1 adds [http://127.0.0.1:12001]");
    cluster.add(known(3, "", 12_001).build());
    new ClusterResizer(members).add(added);
    assertThat(asked).hasSize(1);
  }

  @Test
  void removalIsSentToARemainingMember() throws Exception {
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
  void awaitVoteReturnsOnPromotionAndFailsIfTheMemberExits() throws Exception {
    MemberClient added = joiner("n3", 12_000, RUNS);
    cluster.add(known(3, "n3", 12_001).setIsLearner(true).build());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new ClusterResizer(members)
        .awaitVote(added, SECONDS_MAX, new PrintStream(out, true, StandardCharsets.UTF_8));
    assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("n3 has caught up and votes");
    assertThat(listed.get()).isGreaterThan(2);
    assertThatThrownBy(
            () ->
                new ClusterResizer(members)
                    .awaitVote(joiner("n4", 12_010, 0), SECONDS_MAX, System.out))
        .hasMessage("member n4 exited while joining");
  }
}
