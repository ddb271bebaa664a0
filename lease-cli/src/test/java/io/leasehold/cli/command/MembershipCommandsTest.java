package io.leasehold.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.cli.Leasectl;
import io.leasehold.cli.time.Clocks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
  private Server server;

  private record Result(int code, String out, String err) {}

  private static Member member(long id, String name) {
    return Member.newBuilder()
        .setID(id)
        .setName(name)
        .addPeerURLs("http://" + name + ":2380")
        .build();
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Cluster())
            .addService(new Own())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    server.shutdownNow();
  }

  private static <A> void say(StreamObserver<A> observer, A answer) {
    observer.onNext(answer);
    observer.onCompleted();
  }

  private final class Cluster extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
      say(observer, MemberListResponse.newBuilder().addMembers(N1).addMembers(N2).build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
      Member added =
          Member.newBuilder()
              .setID(0xa)
              .addAllPeerURLs(request.getPeerURLsList())
              .setIsLearner(true)
              .build();
      say(
          observer,
          MemberAddResponse.newBuilder()
              .setHeader(HEADER)
              .setMember(added)
              .addMembers(N1)
              .addMembers(added)
              .build());
    }

    @Override
    public void memberRemove(
        MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
      removed.add(request.getID());
      say(observer, MemberRemoveResponse.newBuilder().setHeader(HEADER).build());
    }
  }

  private final class Own extends MembersGrpc.MembersImplBase {
    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceResponse> observer) {
      replacements.add(request);
      int asked = replacements.size();
      say(
          observer,
          ReplaceResponse.newBuilder()
              .setMemberId(0xa)
              .setName(asked > 1 ? "n3" : "")
              .setComplete(asked > 2)
              .build());
    }

    @Override
    public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
      say(
          observer,
          VersionResponse.newBuilder()
              .setLeasehold("1.2.0")
              .setEtcd("3.5.13")
              .setClusterVersion(1)
              .setNewestClusterVersion(2)
              .build());
    }
  }

  private Result run(String line) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    List<String> words = new ArrayList<>(List.of("--endpoints=127.0.0.1:" + server.getPort()));
    words.addAll(List.of(line.split(" ", -1)));
    int code = new Leasectl(Map.of(), terminal, Clocks.system()).run(words);
    terminal.out().flush();
    return new Result(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** The text is that of etcdctl 3.5. */
  @Test
  void addingAMemberPrintsItsStartupSettings() throws Exception {
    assertThat(run("member add n4 --peer-urls=http://n4:2380"))
        .isEqualTo(
            new Result(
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
    Result result = run("member replace n2 http://n3:2380");
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out())
        .startsWith("Start the new member:")
        .contains("n1=http://n1:2380,n2=http://n2:2380,NAME=http://n3:2380")
        .contains("n3 is catching up\n")
        .endsWith("n3 has replaced n2. The process of n2 stops by itself\n");
    assertThat(replacements).hasSize(3);
    assertThat(replacements.get(0).getMemberId()).isEqualTo(0xbeef);
    // Run again after its end, when the names are free.
    assertThat(run("member replace n7 http://n1:2380").out())
        .isEqualTo("Nothing to do: n7 is not a member, and the member at http://n1:2380 votes\n");
  }

  @Test
  void memberAndClusterVersionsAreDistinguished() throws Exception {
    String endpoint = "127.0.0.1:" + server.getPort();
    assertThat(run("endpoint status --versions").out())
        .isEqualTo(endpoint + ", 1.2.0, 3.5.13, 1, 2\n");
    assertThat(run("endpoint status --versions -w table").out())
        .contains("| RELEASE |")
        .contains("CLUSTER VERSION");
  }
}
