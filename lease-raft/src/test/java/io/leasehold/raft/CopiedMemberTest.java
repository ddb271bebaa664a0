package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.cluster.LinkProbe;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.jraft.rpc.PeerChannel;
import io.leasehold.raft.jraft.rpc.PeerIdentity;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterReply.Result;
import io.leasehold.raft.proto.v1.RegisterRequest;
import io.leasehold.raft.tls.PeerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting a copy of a data directory at another address. */
@Timeout(90)
class CopiedMemberTest {
  @TempDir Path root;

  @Test
  void aCopyOfARunningMemberIsRefusedUntilTheMemberHasStopped() throws IOException {
    // Once the copy is accepted as the member, other members connect to its announced address.
    try (ServerSocket elsewhere = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        LocalCluster cluster = LocalCluster.started(root, 3)) {
      PeerAddress copy = new PeerAddress("localhost", elsewhere.getLocalPort());
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String leader = cluster.awaitLeader();
      String copied = cluster.follower();
      MemberRecord record = cluster.recordOf(copied, leader);
      long clusterId = cluster.member(leader).clusterId();
      PeerIdentity identity =
          new PeerIdentity(
              clusterId,
              copied,
              record.identity(),
              LocalCluster.ELECTION_TIMEOUT_MILLIS,
              () -> 0,
              copy);
      ManagedChannel channel =
          PeerChannel.open(
              new PeerAddress("localhost", cluster.link(leader).port()),
              identity.clientInterceptor(),
              PeerTls.plainText());
      try {
        // The member itself may not have opened its link yet.
        await("the copy refused")
            .until(() -> LinkProbe.open(channel).contains("runs at http://localhost:"));
        RegisterRequest request =
            RegisterRequest.newBuilder()
                .setClusterId(clusterId)
                .setName(copied)
                .setIdentity(record.identity())
                .addAllClientUrls(record.clientUrls())
                .setPeerUrl(copy.url())
                .setRunning(true)
                .setVersion(ClusterVersion.NEWEST)
                .build();
        RegisterReply refusal = MembershipGrpc.newBlockingStub(channel).register(request);
        assertThat(refusal.getResult()).isEqualTo(Result.TRY_AGAIN);
        assertThat(refusal.getDetail()).contains("a copy of its data directory");
        assertThat(cluster.recordOf(copied, leader)).isEqualTo(record);

        // Then it is a member that has moved.
        cluster.stop(copied);
        await("the moved member accepted")
            .until(() -> LinkProbe.open(channel).equals(LinkProbe.ACCEPTED));
        await("the moved member on record")
            .until(
                () ->
                    MembershipGrpc.newBlockingStub(channel).register(request).getResult()
                        == Result.DONE);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
