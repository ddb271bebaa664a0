package io.leasehold.raft.join;

import static io.leasehold.raft.RaftMemberConfig.DEFAULT_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterPollTest {
  private static final ClusterIdentity OURS = ClusterIdentity.ofNew(DEFAULT_TOKEN, members("a"));
  private static final ClusterIdentity THEIRS = ClusterIdentity.ofNew(DEFAULT_TOKEN, members("b"));

  private static SortedMap<String, PeerAddress> members(String site) {
    SortedMap<String, PeerAddress> members = new TreeMap<>();
    for (int i = 1; i <= 3; i++) {
      members.put("n" + i, new PeerAddress(site + i, 2380));
    }
    return members;
  }

  /** Returns the doubt of the member n3 at a site, with a token. */
  private static @Nullable String doubt(
      String site, String token, ClusterIdentity cluster, Map<String, ClusterIdentity> answers) {
    return new ClusterPoll(
            "n3", ClusterIdentity.ofNew(token, members(site)), new TreeMap<>(answers))
        .doubtAbout(MemberIdentity.ofInitialMember(cluster, "n3"), new PeerAddress(site + 3, 2380));
  }

  @Test
  void peersThatDisagreeKeepItWaitingAndTheOddOneIsNamed() {
    Map<String, ClusterIdentity> answers = Map.of("n1", THEIRS, "n2", OURS);
    assertThat(doubt("a", DEFAULT_TOKEN, THEIRS, answers)).contains("the address of n1 in");
    assertThat(doubt("a", DEFAULT_TOKEN, OURS, answers)).contains("the address of n1 in");
    assertThat(doubt("moved", DEFAULT_TOKEN, OURS, answers)).contains("the address of n1 and n2");
  }

  @Test
  void oneAnswerSufficesOnlyWithItsOwnAddressOrAChosenToken() {
    assertThat(doubt("a", DEFAULT_TOKEN, THEIRS, Map.of("n1", THEIRS)))
        .contains("no member at a3:2380, and only n1 answered");
    ClusterIdentity ofEtcd = ClusterIdentity.ofNew("etcd-cluster", members("b"));
    assertThat(doubt("a", "etcd-cluster", ofEtcd, Map.of("n1", ofEtcd))).isNotNull();
    assertThat(doubt("a", DEFAULT_TOKEN, OURS, Map.of("n2", OURS))).isNull();
    ClusterIdentity chosen = ClusterIdentity.ofNew("chosen", members("a"));
    assertThat(doubt("moved", "chosen", chosen, Map.of("n1", THEIRS, "n2", chosen))).isNull();
  }

  @Test
  void aSinglePeerIsNoMajority() {
    ClusterIdentity configured = ClusterIdentity.ofNew(DEFAULT_TOKEN, members("a").headMap("n3"));
    var poll = new ClusterPoll("n2", configured, Map.of("n1", THEIRS));
    assertThat(
            poll.doubtAbout(
                MemberIdentity.ofInitialMember(THEIRS, "n2"), new PeerAddress("a2", 2380)))
        .isNotNull();
  }

  @Test
  void aMemberAtANewAddressJoinsWhereMostPeersAnswer() {
    assertThat(doubt("moved", DEFAULT_TOKEN, OURS, Map.of("n1", OURS, "n2", OURS))).isNull();
  }
}
