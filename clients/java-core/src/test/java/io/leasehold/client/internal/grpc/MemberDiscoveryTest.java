package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.time.SystemMonotonicClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests member discovery by a client configured with only one of several in-process members. */
@Timeout(60)
final class MemberDiscoveryTest {
  private static final long CLUSTER = 7;

  private final List<Server> servers = new ArrayList<>();
  private final List<Member> listed = new CopyOnWriteArrayList<>();
  private final ManualOwner owner = new ManualOwner();
  private Transport transport;
  private String first;
  private Endpoints endpoints;

  /** Runs what is handed to it when the test says so, whenever it was to run. */
  private static final class ManualOwner implements Owner {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final List<Runnable> looks = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Future<?> executeAt(long nanos, Runnable task) {
      looks.add(task);
      return new CompletableFuture<Void>();
    }

    @Override
    public void close() {}

    void runNext() throws InterruptedException {
      Runnable next = tasks.poll(20, TimeUnit.SECONDS);
      assertThat(next).as("something to do").isNotNull();
      next.run();
    }

    void look() {
      looks.get(looks.size() - 1).run();
    }
  }

  @BeforeEach
  void start() throws IOException {
    first = member(1, CLUSTER, false);
    transport =
        new Transport(
            Platform.system("test", null, Duration.ofSeconds(2)),
            new Transport.Settings(List.of(first), null, Duration.ofSeconds(10), false),
            HolderHeaders.NONE);
    endpoints = transport.endpoints();
    Calls calls = transport.calls();
    new MemberDiscovery(calls, endpoints, owner, SystemMonotonicClock.shared(), () -> 0.5).start();
  }

  @AfterEach
  void stop() {
    transport.close();
    servers.forEach(Server::shutdownNow);
  }

  /** Starts a member that says which cluster it is of, puts it on the list, and returns where. */
  private String member(long id, long cluster, boolean isLearner) throws IOException {
    ResponseHeader header =
        ResponseHeader.newBuilder().setClusterId(cluster).setMemberId(id).build();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new MemberListService(header))
            .addService(new StatusService(header))
            .build()
            .start();
    servers.add(server);
    String address = "127.0.0.1:" + server.getPort();
    listed.add(
        Member.newBuilder()
            .setID(id)
            .addClientURLs("http://" + address)
            .setIsLearner(isLearner)
            .build());
    return address;
  }

  private final class MemberListService extends ClusterGrpc.ClusterImplBase {
    private final ResponseHeader header;

    MemberListService(ResponseHeader header) {
      this.header = header;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answers) {
      answers.onNext(
          MemberListResponse.newBuilder().setHeader(header).addAllMembers(listed).build());
      answers.onCompleted();
    }
  }

  private static final class StatusService extends MaintenanceGrpc.MaintenanceImplBase {
    private final ResponseHeader header;

    StatusService(ResponseHeader header) {
      this.header = header;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> answers) {
      answers.onNext(StatusResponse.newBuilder().setHeader(header).build());
      answers.onCompleted();
    }
  }

  @Test
  void aClientFailsOverToDiscoveredMembers() throws Exception {
    String second = member(2, CLUSTER, false);
    String learner = member(3, CLUSTER, true);
    String stranger = member(4, CLUSTER + 1, false);
    assertThat(endpoints.current().address()).isEqualTo(first);
    owner.runNext();
    owner.look();
    // The list, and what became of the two addresses on it that are new.
    for (int i = 0; i < 3; i++) {
      owner.runNext();
    }
    assertThat(endpoints.isKnown(second)).isTrue();
    assertThat(endpoints.isKnown(learner)).isFalse();
    assertThat(endpoints.isKnown(stranger)).isFalse();
    assertThat(endpoints.all()).hasSize(1);

    // It first reconnects, because other members may be behind the same address.
    endpoints.leave(endpoints.current());
    endpoints.leave(endpoints.current());
    assertThat(endpoints.current().address()).isEqualTo(second);

    listed.removeIf(member -> member.getID() == 2);
    owner.runNext();
    owner.runNext();
    owner.look();
    owner.runNext();
    assertThat(endpoints.isKnown(second)).isFalse();
    assertThat(endpoints.current().address()).isEqualTo(first);
  }
}
