package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.FormedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterIdentityTest {
  private static final PeerAddress A = new PeerAddress("127.0.0.1", 2380);
  private static final PeerAddress B = new PeerAddress("db.example", 2380);

  @Test
  void idsAreThoseOfEarlierVersions() {
    ClusterIdentity cluster = ClusterIdentity.ofNew("leasehold", Map.of("n2", B, "n1", A));
    assertThat(Long.toHexString(cluster.id())).isEqualTo("e53bb94f1dc18601");
    assertThat(Long.toHexString(cluster.memberId("n2"))).isEqualTo("f41ec2914126937a");
    assertThat(cluster.raftAddresses()).isEqualTo(Map.of("n1", A, "n2", B));
  }

  @Test
  void raftCanWriteAndReadTheAddressOfEachMember() {
    for (String host : List.of("127.0.0.1", "n1.example", "::1", "2001:DB8::1:0", "fe80::1%eth0")) {
      ClusterIdentity cluster =
          ClusterIdentity.ofNew("t", Map.of("n1", new PeerAddress(host, 2380)));
      PeerAddress address = cluster.raftAddresses().get("n1");
      PeerId peer = new PeerId(address.host(), address.port());
      PeerId read = new PeerId();
      assertThat(read.parse(peer.toString())).as(host).isTrue();
      assertThat(read).isEqualTo(peer);
      assertThat(new PeerAddress(read.getIp(), read.getPort())).isEqualTo(address);
      Configuration configuration = new Configuration();
      assertThat(configuration.parse(peer.toString())).isTrue();
      assertThat(configuration.getPeers()).containsExactly(peer);
      // A follower fetches a snapshot from such a text, of which it takes the parts apart itself.
      assertThat(peer.getEndpoint().toString().split(":", -1)).hasSize(2);
    }
  }

  @Test
  void aClusterIsTheSameWhereverItsMembersAre() {
    ClusterIdentity cluster = ClusterIdentity.ofNew("t", Map.of("n1", A, "n2", B));
    assertThat(cluster.hasMembersOf(ClusterIdentity.ofNew("t", Map.of("n1", B, "n2", A)))).isTrue();
    assertThat(cluster.hasMembersOf(ClusterIdentity.ofNew("u", Map.of("n1", A, "n2", B))))
        .isFalse();
    assertThat(cluster.hasMembersOf(ClusterIdentity.ofNew("t", Map.of("n1", A)))).isFalse();
  }

  @Test
  void messageCarriesTheWholeIdentity() {
    ClusterIdentity cluster = ClusterIdentity.ofNew("t", Map.of("n1", A, "n2", B));
    assertThat(ClusterIdentity.of(cluster.toMessage())).isEqualTo(cluster);
    assertThat(ClusterIdentity.of(FormedCluster.getDefaultInstance())).isNull();
    assertThat(
            ClusterIdentity.of(
                FormedCluster.newBuilder().putRaftAddresses("n1", "nowhere").build()))
        .isNull();
  }
}
