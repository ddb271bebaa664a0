package io.leasehold.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.cli.CommandResult;
import io.leasehold.cli.start.StubMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests membership commands against a server that records requests. */
@Timeout(60)
final class MembershipCommandsTest {
  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder().setClusterId(0xc).build();
  private static final Member N1 = member(1, "n1");
  private static final Member N2 = member(0xbeef, "n2");

  private final List<Long> removed = new ArrayList<>();
  private final List<ReplaceRequest> replacements = new ArrayList<>();

  /** The answers to successive requests for the members; the last one is repeated. */
  private final Queue<List<Member>> lists = new ConcurrentLinkedQueue<>(List.of(List.of(N1, N2)));

  private final StubMember server =
      new StubMember()
          .on(
              ClusterGrpc.getMemberListMethod(),
              request ->
                  MemberListResponse.newBuilder()
                      .addAllMembers(lists.size() > 1 ? lists.remove() : lists.element())
                      .build())
          .on(ClusterGrpc.getMemberAddMethod(), MembershipCommandsTest::add)
          .on(ClusterGrpc.getMemberRemoveMethod(), this::remove)
          .on(MembersGrpc.getReplaceMethod(), this::replace)
          .on(MembersGrpc.getVersionMethod(), MembershipCommandsTest::version);

  private static Member member(long id, String name) {
    return Member.newBuilder()
        .setID(id)
        .setName(name)
        .addPeerURLs("http://" + name + ":2380")
        .build();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static MemberAddResponse add(MemberAddRequest request) {
    Member.Builder added =
        Member.newBuilder().setID(0xa).addAllPeerURLs(request.getPeerURLsList()).setIsLearner(true);
    return MemberAddResponse.newBuilder()
        .setHeader(HEADER)
        .setMember(added)
        .addMembers(N1)
        .addMembers(added)
        .build();
  }

  private MemberRemoveResponse remove(MemberRemoveRequest request) {
    removed.add(request.getID());
    return MemberRemoveResponse.newBuilder().setHeader(HEADER).build();
  }

  private ReplaceResponse replace(ReplaceRequest request) {
    replacements.add(request);
    return ReplaceResponse.newBuilder().setMemberId(0xa).build();
  }

  private static VersionResponse version(VersionRequest request) {
    return VersionResponse.newBuilder()
        .setLeasehold("1.2.0")
        .setEtcd("3.5.13")
        .setClusterVersion(1)
        .setNewestClusterVersion(2)
        .build();
  }

  private CommandResult run(String line) throws InterruptedException {
    return CommandResult.at(server.endpoint(), line.split(" ", -1));
  }

  /** The text is that of etcdctl 3.5. */
  @Test
  void addingAMemberPrintsItsStartupSettings() throws Exception {
    assertThat(run("member add n4 --peer-urls=http://n4:2380"))
        .isEqualTo(
            new CommandResult(
                0,
                """
                Member                a added to cluster                c

                ETCD_NAME="n4"
                ETCD_INITIAL_CLUSTER="n1=http://n1:2380,n4=http://n4:2380"
                ETCD_INITIAL_ADVERTISE_PEER_URLS="http://n4:2380"
                ETCD_INITIAL_CLUSTER_STATE="existing"
                """,
                ""));
  }

  @Test
  void memberIsRemovedByItsIdOrItsName() throws Exception {
    assertThat(run("member remove n2").out())
        .isEqualTo("Member             beef removed from cluster                c\n");
    assertThat(run("member remove beef").code()).isZero();
    assertThat(removed).containsExactly(0xbeefL, 0xbeefL);
  }

  @Test
  void replacementIsFollowedUntilItIsComplete() throws Exception {
    lists.add(List.of(N1, N2, member(0xa, "n3").toBuilder().setIsLearner(true).build()));
    lists.add(List.of(N1, member(0xa, "n3")));
    CommandResult result = run("member replace n2 http://n3:2380");
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out())
        .startsWith("Start the new member:")
        .contains("n1=http://n1:2380,n2=http://n2:2380,NAME=http://n3:2380")
        .contains("leasectl member remove a\n", "n3 is catching up\n")
        .endsWith(
            "n3 has replaced n2. If n2 is still running, it will shut down when it learns of its removal\n");

    assertThat(replacements.get(0).getMemberId()).isEqualTo(0xbeef);
    // Run again after its end, when the names are free.
    assertThat(run("member replace n7 http://n1:2380").out())
        .isEqualTo(
            "Nothing to do: n7 is not a member, and the member at http://n1:2380 is a voter\n");
  }

  @Test
  void aCancelledReplacementIsNotRequestedAgain() throws Exception {
    lists.add(List.of(N1, N2, member(0xa, "")));
    lists.add(List.of(N1, N2));
    CommandResult result = run("member replace n2 http://typo:2380");
    assertThat(result.err()).contains("the replacement was cancelled");
    assertThat(replacements).hasSize(1);
  }

  @Test
  void anUnknownNameIsAnsweredWithTheKnownOnes() throws Exception {
    for (String line :
        List.of(
            "member remove n7",
            "member promote n7",
            "move-leader n7",
            "member replace n7 http://n7:2380")) {
      assertThat(run(line).err())
          .isEqualTo("Error: no member has the name or ID \"n7\"; the members are n1 and n2\n");
    }
  }

  @Test
  void memberAndClusterVersionsAreDistinguished() throws Exception {

    assertThat(run("endpoint status --versions").out())
        .isEqualTo(server.endpoint() + ", 1.2.0, 3.5.13, 1, 2\n");
    assertThat(run("endpoint status --versions -w table").out())
        .contains("| RELEASE |")
        .contains("CLUSTER VERSION");
  }
}
