package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.DefragmentResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.command.Terminal;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests commands against a follower that has no leases. */
@Timeout(60)
final class FollowerTest {
  private static final long SELF = 2;
  private static final long LEADER = 1;

  private final AtomicLong leader = new AtomicLong(LEADER);
  private final AtomicInteger defragmented = new AtomicInteger();
  private Server server;

  private record Result(int code, String out, String err) {}

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Upkeep())
            .addService(new Members())
            .addService(new Leases())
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

  private final class Upkeep extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      say(
          observer,
          StatusResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setMemberId(SELF))
              .setLeader(leader.get())
              .build());
    }

    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
      defragmented.incrementAndGet();
      say(observer, DefragmentResponse.getDefaultInstance());
    }
  }

  private static final class Members extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
      say(
          observer,
          MemberListResponse.newBuilder()
              .addMembers(Member.newBuilder().setID(LEADER).addClientURLs("http://leader:2379"))
              .build());
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseLeases(
        LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
      say(observer, LeaseLeasesResponse.getDefaultInstance());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> observer) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          observer.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());
        }

        @Override
        public void onError(Throwable failure) {
          // The command has its answer.
        }

        @Override
        public void onCompleted() {
          observer.onCompleted();
        }
      };
    }
  }

  private String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  private Result run(String... words) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    List<String> all = new ArrayList<>(List.of("--endpoints=" + endpoint()));
    all.addAll(List.of(words));
    int code = new Leasectl(Map.of(), terminal, Clocks.system()).run(all);
    terminal.out().flush();
    return new Result(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  @Test
  void topNamesALeaderThatItDoesNotShow() throws Exception {
    Result led = run("top", "--once");
    assertThat(led.code()).as(led.err()).isZero();
    assertThat(led.out()).contains("1 of 1 members answer, leader http://leader:2379\n");

    leader.set(0);
    Result unled = run("top", "--once");
    assertThat(unled.code()).isEqualTo(1);
    assertThat(unled.out()).contains("leader none\n");
    assertThat(unled.err()).isEqualTo("Error: no member leads\n");
  }

  @Test
  void aLeaseThatIsGoneCannotBeKeptAlive() throws Exception {
    assertThat(run("lease", "keep-alive", "1234"))
        .isEqualTo(new Result(2, "lease 0000000000001234 expired or revoked.\n", ""));
    assertThat(run("lease", "keep-alive", "--once", "1234").code()).isEqualTo(2);
  }

  @Test
  void eachMemberIsDefragmentedThoughAnotherIsDown() throws Exception {
    String done = "Finished defragmenting etcd member[" + endpoint() + "]\n";
    assertThat(run("defrag")).isEqualTo(new Result(0, done, ""));
    Result one = run("defrag", "--endpoints=127.0.0.1:1," + endpoint());
    assertThat(one.code()).isEqualTo(1);
    assertThat(one.out()).isEqualTo(done);
    assertThat(one.err())
        .isEqualTo("Failed to defragment etcd member[127.0.0.1:1] (Connection refused)\n");
    assertThat(defragmented).hasValue(2);
  }
}
