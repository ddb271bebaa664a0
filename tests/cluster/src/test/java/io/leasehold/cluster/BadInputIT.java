package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms.Ended;
import io.leasehold.harness.MemberProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the responses to invalid requests, and that the cluster loses nothing because of them. */
@Tag("cluster")
final class BadInputIT extends OnSharedCluster {
  @TempDir static Path home;

  @ThroughLeaderAndFollower
  void tooShortTimesToLiveAreRaisedToTheMinimum() {
    assertThat(member.grant(0, 0).getTTL()).isEqualTo(2);
    assertThat(member.grant(0, -5).getTTL()).isEqualTo(2);
    assertThat(member.grant(0, Long.MIN_VALUE).getTTL()).isEqualTo(2);
    assertThat(member.grant(0, 1).getTTL()).isEqualTo(2);
  }

  @ThroughLeaderAndFollower
  void tooLongTimeToLiveIsOutOfRange() {
    LeaseGrantResponse longest = member.grant(0, 9_000_000_000L);
    assertThat(longest.getTTL()).isEqualTo(9_000_000_000L);
    member.revoke(longest.getID());
    assertRefused(
        () -> member.grant(0, 9_000_000_001L),
        Status.Code.OUT_OF_RANGE,
        "etcdserver: too large lease TTL");
    assertRefused(
        () -> member.grant(0, Long.MAX_VALUE),
        Status.Code.OUT_OF_RANGE,
        "etcdserver: too large lease TTL");
  }

  @ThroughLeaderAndFollower
  void duplicateIdIsRefusedAndLeavesTheFirstLeaseAlone() {
    member.grant(7001, 600);
    assertRefused(
        () -> member.grant(7001, 60),
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: lease already exists");
    assertThat(member.timeToLive(7001, true).getGrantedTTL()).isEqualTo(600);
    member.revoke(7001);
  }

  @ThroughLeaderAndFollower
  void negativeAndExtremeIdsAreLeasesLikeAnyOther() throws Exception {
    for (long id : new long[] {-1, Long.MIN_VALUE, Long.MAX_VALUE}) {
      assertThat(member.grant(id, 60).getID()).isEqualTo(id);
      assertThat(keepAlive(member, id).get(0).getTTL()).isEqualTo(60);
      assertThat(member.timeToLive(id, true).getGrantedTTL()).isEqualTo(60);
      member.revoke(id);
    }
  }

  @ThroughLeaderAndFollower
  void unknownIdIsAnsweredByEachCallInItsOwnWay() throws Exception {
    for (long id : new long[] {0, 4711, -4711}) {
      assertRefused(
          () -> member.revoke(id), Status.Code.NOT_FOUND, "etcdserver: requested lease not found");
      LeaseTimeToLiveResponse remaining = member.timeToLive(id, true);
      assertThat(remaining.getID()).isEqualTo(id);
      assertThat(remaining.getTTL()).isEqualTo(-1);
      assertThat(remaining.getGrantedTTL()).isZero();
    }
    long known = member.grant(0, 60).getID();
    List<LeaseKeepAliveResponse> answers = keepAlive(member, 4711, known);
    assertThat(answers).extracting(LeaseKeepAliveResponse::getTTL).containsExactly(0L, 60L);
    member.revoke(known);
  }

  @Test
  void garbageOnTheClientPortClosesOnlyThatConnection() throws Exception {
    member = cluster.leader();
    long lease = member.grant(0, 600).getID();
    Random random = new Random(1);
    byte[] noise = new byte[64 * 1024];
    random.nextBytes(noise);
    byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    byte[] http1 = "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    byte[] tls = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 252, 3, 3};
    byte[] hugeFrame = {(byte) 255, (byte) 255, (byte) 255, 0, 0, 0, 0, 0, 1};
    for (byte[] bytes :
        List.of(noise, http1, tls, join(preface, noise), join(preface, hugeFrame))) {
      sendRaw(member, bytes);
    }
    assertRefusedWithOneOf(
        () -> sendAsMessage(member, noise), Status.Code.UNKNOWN, Status.Code.INTERNAL);
    assertUnharmed(member, lease);
  }

  @Test
  void oversizedMessageIsRejectedAndTheMemberKeepsServing() {
    member = cluster.leader();
    long lease = member.grant(0, 600).getID();
    byte[] eightMegabytes = new byte[8 << 20];
    assertRefusedWithOneOf(
        () -> sendAsMessage(member, eightMegabytes),
        Status.Code.RESOURCE_EXHAUSTED,
        Status.Code.INVALID_ARGUMENT,
        Status.Code.CANCELLED,
        Status.Code.INTERNAL);
    assertUnharmed(member, lease);
  }

  @Test
  void invalidSettingsFailStartupWithAOneLineError() throws Exception {
    assertStartRefused("unknown option", "--electon-timeout", "1000");
    assertStartRefused("127.0.0.1:x", "--listen-client-urls", "http://127.0.0.1:x");
    assertStartRefused("ftp://127.0.0.1:1", "--listen-peer-urls", "ftp://127.0.0.1:1");
    assertStartRefused(
        "two members are named n1",
        "--name",
        "n1",
        "--initial-cluster",
        "n1=http://127.0.0.1:2380,n1=http://127.0.0.1:2382");
    Path yaml = home.resolve("wrong.yaml");
    Files.writeString(yaml, "name: n1\nheartbeat-intervall: 100\n");
    assertStartRefused("heartbeat-intervall", "--config-file", yaml.toString());
    Files.writeString(yaml, "name: [n1\n");
    assertStartRefused("not valid YAML", "--config-file", yaml.toString());
    assertStartRefused("no such file", "--config-file", home.resolve("none.yaml").toString());
  }

  private static void assertStartRefused(String named, String... arguments) {
    Ended ended =
        ChildProcess.start(
                Map.of(),
                Distribution.command("64m", List.of(arguments)),
                "--data-dir",
                home.resolve("refused").toString())
            .finish();
    String output = ended.output().strip();
    assertThat(ended.exitCode()).as(output).isNotZero();
    assertThat(output).contains(named).doesNotContain("\n");
    System.out.println("Refused: " + output);
  }

  private static void assertUnharmed(MemberProcess member, long lease) {
    for (MemberProcess any : cluster.members()) {
      assertThat(any.isRunning()).isTrue();
      assertThat(any.timeToLive(lease, true).getGrantedTTL()).isEqualTo(600);
    }
    member.revoke(lease);
  }

  private static void sendRaw(MemberProcess member, byte[] bytes) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.clientPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      // The member closes; what it says before is its own affair.
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException e) {
      // A reset is an answer too.
      assertThat(e).hasMessageMatching("(?i).*(reset|broken pipe|abort).*");
    }
  }

  /** Sends bytes where a grant request belongs. */
  private static void sendAsMessage(MemberProcess member, byte[] bytes) {
    MethodDescriptor<byte[], byte[]> method =
        LeaseGrpc.getLeaseGrantMethod().toBuilder(new RawMarshaller(), new RawMarshaller()).build();
    ClientCalls.blockingUnaryCall(
        member.channel(),
        method,
        CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
        bytes);
  }

  private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private static void assertRefusedWithOneOf(ThrowingCallable call, Status.Code... codes) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refusal -> {
              assertThat(refusal.getStatus().getCode()).isIn((Object[]) codes);
              assertThat(String.valueOf(refusal.getStatus().getDescription()))
                  .doesNotContain("\tat ");
            });
  }

  /** Renews the leases one after the other over one stream and returns the answers. */
  private static List<LeaseKeepAliveResponse> keepAlive(MemberProcess member, long... ids) {
    List<LeaseKeepAliveResponse> answers = new ArrayList<>();
    try (var renewals = GrpcStream.renewals(member)) {
      for (long id : ids) {
        LeaseKeepAliveResponse answer = renewals.ask(GrpcStream.renewal(id));
        assertThat(answer.getID()).isEqualTo(id);
        answers.add(answer);
      }
      renewals.halfClose();
      assertThat(renewals.end().isOk()).isTrue();
      assertThat(renewals.hasAnswer()).isFalse();
    }
    return answers;
  }
}
