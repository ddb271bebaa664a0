package io.leasehold.raft.jraft.voters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.error.RaftError;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.jraft.FakeNode;
import io.leasehold.raft.jraft.lead.HeartbeatRounds.Electorate;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.member.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a member tracks the voters, and how the leader changes them. */
class VotersTest {
  private static final PeerAddress A = new PeerAddress("127.0.0.1", 1);
  private static final PeerAddress B = new PeerAddress("127.0.0.1", 2);
  private static final PeerAddress C = new PeerAddress("127.0.0.1", 3);
  private static final PeerAddress D = new PeerAddress("127.0.0.1", 4);

  private final FakeNode fake = new FakeNode();
  private Node node = fake.node();
  private ConfigurationEntry configuration = new ConfigurationEntry();
  private final Voters voters = new Voters(roster(), () -> node, () -> configuration);
  private final ConfigurationChanges changes = new ConfigurationChanges(() -> node, voters);
  private final List<String> answers = new ArrayList<>();

  @BeforeEach
  void configure() {
    fake.peers = List.of(RaftSettings.peer(A), RaftSettings.peer(B), RaftSettings.peer(C));
  }

  private static Roster roster() {
    ClusterIdentity cluster = ClusterIdentity.ofNew("test", Map.of("a", A, "b", B, "c", C));
    return new Roster(MemberIdentity.ofInitialMember(cluster, "a"), Map.of(), List::of);
  }

  private static Electorate electorate(PeerAddress... others) {
    return new Electorate(List.of(others).stream().map(RaftSettings::peer).toList(), true);
  }

  private static Configuration of(PeerAddress... voters) {
    return new Configuration(Stream.of(voters).map(RaftSettings::peer).toList());
  }

  @Test
  void noVotersWithoutAConfiguration() {
    assertThat(voters.names()).isEmpty();
    assertThat(voters.electorates()).isEmpty();
  }

  @Test
  void unknownVotersAreNamedByTheirAddress() {
    configuration = new ConfigurationEntry(null, of(B, D), of());
    assertThat(voters.names()).containsExactly(D.toString(), "b");
    assertThat(voters.others()).containsExactly(RaftSettings.peer(B), RaftSettings.peer(D));
    assertThat(voters.electorates()).extracting(Electorate::isOwnIncluded).containsExactly(false);
  }

  @Test
  void nonVotersHaveAPeerAddress() {
    configuration = new ConfigurationEntry(null, of(A, B), of());
    assertThat(voters.peerOf("c")).isEqualTo(RaftSettings.peer(C));
    assertThatThrownBy(() -> voters.peerOf("d"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("d");
  }

  @Test
  void bothConfigurationsCountDuringAChange() {
    configuration = new ConfigurationEntry(null, of(A, B, D), of(A, B, C));
    assertThat(voters.electorates()).containsExactly(electorate(B, D), electorate(B, C));
    assertThat(changes.isChanging()).isTrue();
    configuration = new ConfigurationEntry(null, of(A, B, D), of());
    assertThat(voters.electorates()).containsExactly(electorate(B, D));
    assertThat(changes.isChanging()).isFalse();
  }

  @Test
  void changesAreMadeOneAfterTheOther() {
    changes.addVoter("b", answers::add); // which votes already
    changes.removeVoter("c", answers::add);
    assertThat(answers).containsExactly("another change is in progress");
    assertThat(fake.asked).containsExactly("127.0.0.1:1,127.0.0.1:2,127.0.0.1:3");
    fake.done.remove().run(new Status(RaftError.ECATCHUP, "a test says so"));
    changes.removeVoter("c", answers::add);
    fake.done.remove().run(Status.OK());
    assertThat(fake.asked).last().isEqualTo("127.0.0.1:1,127.0.0.1:2");
    assertThat(answers).containsExactly("another change is in progress", "a test says so", null);
  }

  @Test
  void onlyTheLeaderReportsLiveVoters() {
    fake.alive = List.of(RaftSettings.peer(C), RaftSettings.peer(A));
    assertThat(voters.answering()).containsExactly("a", "c");
    fake.isLeader = false;
    assertThat(voters.answering()).isEmpty();
    changes.removeVoter("b", answers::add);
    node = null;
    assertThat(voters.answering()).isEmpty();
    changes.removeVoter("b", answers::add);
    assertThat(answers).containsExactly("this member is not the leader", "stopping");
    assertThat(fake.asked).isEmpty();
  }
}
