package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.cluster.EarlierMember;
import io.leasehold.raft.cluster.LinkProbe;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.proto.v1.RaftFrame;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterReply.Result;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member of a release without cluster versions in a cluster of the current release. */
@Timeout(90)
@Tag("cluster")
class EarlierReleaseTest {
  private static final String WHY =
      "runs an earlier release, which does not understand cluster version "
          + ClusterVersion.NEWEST
          + ": stop all members of that release, and start them with this one; their data stay as they are";

  @TempDir Path root;

  @Test
  void clusterVersionRaisesTheDataDirectoryFormat() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      Path identity = cluster.dataDirectory("n1").resolve("member.properties");
      await("the next format of " + identity)
          .until(
              () ->
                  Files.readString(identity)
                      .contains("version=" + (1 + ClusterVersion.NEWEST) + "\n"));
      assertThat(cluster.replica("n1").state().clusterVersion()).isEqualTo(ClusterVersion.NEWEST);
    }
  }

  @Test
  void everyMemberRejectsAnEarlierReleaseAndKeepsItsRecord() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      for (String name : cluster.names()) {
        await("the cluster's version at " + name)
            .until(() -> cluster.replica(name).state().clusterVersion() == ClusterVersion.NEWEST);
      }
      String outdated = cluster.follower();
      List<MemberRecord> records = cluster.replica(outdated).state().members();
      String identity = cluster.recordOf(outdated, outdated).identity();
      EarlierMember member =
          new EarlierMember(cluster.member(outdated).clusterId(), outdated, identity);
      cluster.stop(outdated);
      for (String name : cluster.runningNames()) {
        ManagedChannel channel =
            member.connect(new PeerAddress("localhost", cluster.link(name).port()));
        try {
          assertThat(LinkProbe.open(channel)).isEqualTo("member " + outdated + " " + WHY);
          for (RegisterReply reply : List.of(member.register(channel), member.replace(channel))) {
            assertThat(reply.getResult()).isEqualTo(Result.REFUSED);
            assertThat(reply.getDetail()).isEqualTo("member " + outdated + " " + WHY);
          }
        } finally {
          channel.shutdownNow();
        }
        assertThat(cluster.replica(name).state().members()).isEqualTo(records);
        assertThat(cluster.replica(name).log().voters()).isEqualTo(cluster.names());
      }
    }
  }

  @Test
  void aMemberThatDeclaresNoVersionIsSentNothing() throws Exception {
    List<RaftFrame> received = new CopyOnWriteArrayList<>();
    CountDownLatch ended = new CountDownLatch(4);
    Server outdated =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new RaftLinkGrpc.RaftLinkImplBase() {
                  @Override
                  public StreamObserver<RaftFrame> exchange(StreamObserver<RaftFrame> answers) {
                    answers.onNext(RaftFrame.getDefaultInstance()); // accepts the stream
                    return new StreamObserver<>() {
                      @Override
                      public void onNext(RaftFrame frame) {
                        received.add(frame);
                      }

                      @Override
                      public void onError(Throwable error) {
                        ended.countDown();
                      }

                      @Override
                      public void onCompleted() {}
                    };
                  }
                })
            .build()
            .start();
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String follower = cluster.follower();
      cluster.stop(follower);
      cluster.link(follower).pointAt(outdated.getPort());

      assertThat(ended.await(LocalCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      cluster.assertGrants(1);
      assertThat(received).isEmpty();
    } finally {
      outdated.shutdownNow();
    }
  }
}
