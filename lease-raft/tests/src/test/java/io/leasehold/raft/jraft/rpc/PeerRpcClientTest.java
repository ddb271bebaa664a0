package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.stub.MetadataUtils;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.net.PeerRoutes;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.tls.port.PeerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerRpcClientTest {
  private static final long LENGTH = TimeUnit.SECONDS.toNanos(1);
  private static final long TERM = 3;

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final EventLoopGroup loops = NettyEventLoops.group("test-client", 1);
  private final LeaderLease lease =
      new LeaderLease(() -> 0, () -> TERM, true, new VoteWindow(1000));
  private final PeerRpcClient client = new PeerRpcClient();

  @AfterEach
  void stop() {
    client.shutdown();
    timer.shutdownNow();
    var unused = loops.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
  }

  @Test
  void leaderWhoseTransferCouldNotBeSentKeepsItsLease() throws IOException {
    client.registerConnectEventListener(new ReplicatorGroupImpl());
    assertThat(client.init(new MemberNodeOptions(transport(), 1000))).isTrue();
    lease.lead(TERM);
    TimeoutNowRequest request =
        TimeoutNowRequest.newBuilder()
            .setGroupId("test")
            .setServerId("a")
            .setPeerId("b")
            .setTerm(TERM)
            .build();
    InvokeCallback noAnswer =
        new PeerLinksTest.Callback((result, error) -> fail("nothing was sent"), Runnable::run);
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Endpoint down = new Endpoint("127.0.0.1", notListening.getLocalPort());
      assertThatThrownBy(() -> client.invokeAsync(down, request, null, noAnswer, 1))
          .isInstanceOf(RemotingException.class);
    }
    lease.confirm(new LeaderLease.Round(TERM, 0, LENGTH));
    assertThat(lease.isCertain(TERM)).isTrue();
  }

  /** JRaft may discard that failure like any other answer. */
  @Test
  void snapshotRequestThatCannotBeSentCountsAsAnswered() {
    Endpoint follower = new Endpoint("follower", 1);
    RemotingException failure = new RemotingException("not connected");
    List<Object> events = new ArrayList<>();
    SnapshotTransfers transfers = new SnapshotTransfers(events::add);
    transfers.send(
        follower,
        1,
        Runnable::run,
        new PeerLinksTest.Callback((result, error) -> events.add(error), Runnable::run),
        callback -> {
          throw failure;
        });
    assertThat(events).containsExactly(failure, follower);
    assertThat(transfers.indexes()).isEmpty();
  }

  @Test
  void transferEndsOnceWhenTheLogIsCutBeyondItsSnapshot() {
    List<Throwable> errors = new ArrayList<>();
    List<InvokeCallback> sent = new ArrayList<>();
    SnapshotTransfers transfers = new SnapshotTransfers(follower -> {});
    transfers.send(
        new Endpoint("follower", 1),
        10,
        Runnable::run,
        (result, error) -> errors.add(error),
        sent::add);

    transfers.endBefore(10);
    assertThat(transfers.indexes()).containsExactly(10L);
    transfers.endBefore(11);
    sent.get(0).complete("a late answer", null);

    assertThat(errors).singleElement().isInstanceOf(RemotingException.class);
    assertThat(transfers.indexes()).isEmpty();
  }

  private PeerLinkContext transport() {
    return new PeerLinkContext(
        MetadataUtils.newAttachHeadersInterceptor(new Metadata()),
        new OpenGuard(),
        PeerTls.plainText(),
        List.of(),
        loops,
        PeerRoutes.DIRECT,
        new LeaderStickiness(() -> 0, LENGTH),
        lease,
        Replicators.beforeStart(),
        (follower, term, sentNanos) -> {},
        new PeerLinksTest.IgnoredAppends(),
        PeerTraffic.UNOBSERVED,
        () -> 0,
        timer,
        Runnable::run,
        LENGTH,
        () -> 1000);
  }
}
