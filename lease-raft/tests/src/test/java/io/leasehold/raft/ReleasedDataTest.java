package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.cluster.EarlierMember;
import io.leasehold.raft.cluster.LinkProbe;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.jraft.JraftReplica;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterReply.Result;
import io.leasehold.raft.start.RaftMember;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the data directories that three members of earlier releases have left. */
@Tag("cluster")
@Timeout(180)
class ReleasedDataTest {
  private static final String UNVERSIONED = "without-cluster-version";

  /** Made by {@code tools/released-data}: has users, events, an added and a removed member. */
  private static final String RELEASE_0_2 = "0.2.0";

  /** Also has an incarnation ID, and a lock with a release, a priority and a hand-over. */
  private static final String RELEASE_0_3 = "0.3.0";

  /** Has the same samples as release 0.3. */
  private static final String RELEASE_0_4 = "0.4.0";

  private static final String RELEASE_0_5 = "0.5.0";

  /** The same members before their stop: the logs are preallocated, and ahead of the states. */
  private static final String RELEASE_0_5_CRASHED = "0.5.0-crashed";

  private static final String RELEASE_0_6 = "0.6.0";
  private static final String RELEASE_0_6_CRASHED = "0.6.0-crashed";

  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir Path root;
  private final Properties expected = new Properties();

  private void unpack(String release) throws IOException {
    String archive = "/released/" + release + ".zip";
    try (InputStream in = ReleasedDataTest.class.getResourceAsStream(archive)) {
      assertThat(in).as(archive).isNotNull();
      ZipInputStream zip = new ZipInputStream(in);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = root.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    try (InputStream in = Files.newInputStream(root.resolve("expected.properties"))) {
      expected.load(in);
    }
  }

  @ParameterizedTest
  @CsvSource({
    UNVERSIONED + "," + ClusterVersion.NONE,
    RELEASE_0_2 + "," + ClusterVersion.EVENTS,
    RELEASE_0_3 + ",5",
    RELEASE_0_4 + ",5",
    RELEASE_0_5 + ",5",
    RELEASE_0_6 + ",5"
  })
  void stateOfEachMemberHasTheHashThatItHad(String release, int version) throws IOException {
    unpack(release);
    for (String name : NAMES) {
      try (RocksStateStore store = RocksStateStore.open(root.resolve(name).resolve("state"))) {
        LeaseStateMachine machine =
            new LeaseStateMachine(
                store.records(), store.keys(), LessorListener.NONE, KeyListener.NONE);
        machine.reload();
        assertThat(Long.toHexString(machine.stateHash()))
            .as(name)
            .isEqualTo(expected.getProperty("state.hash"));
        assertThat(machine.clusterVersion()).isEqualTo(version);
      }
    }
  }

  @Test
  void crashedMembersHaveTheirLastWritesOnlyInAPreallocatedLog() throws IOException {
    unpack(RELEASE_0_5_CRASHED);
    for (String name : NAMES) {
      Path log = root.resolve(name).resolve("raft/log");
      assertThat(log.resolve("PREALLOCATED")).exists();
      try (DirectoryStream<Path> wals = Files.newDirectoryStream(log, "*.log")) {
        assertThat(wals.iterator()).toIterable().anyMatch(wal -> wal.toFile().length() == 16 << 20);
      }
      try (RocksStateStore store = RocksStateStore.open(root.resolve(name).resolve("state"))) {
        assertThat(store.records().auth().mode()).as(name).isNotEqualTo(AuthMode.ON);
      }
    }
  }

  @Test
  void leaderRaisesAnOlderStateWithoutAnAbsentMemberWhichThenReplacesItself() throws IOException {
    unpack(RELEASE_0_2);
    try (LocalCluster cluster = new LocalCluster(root, NAMES.size(), 100_000)) {
      cluster.autoReplace();
      cluster.wipe("n3");
      cluster.start("n1");
      cluster.start("n2");
      ReplicatedState state = cluster.replica(cluster.awaitLeader()).state();
      assertThat(state.clusterVersion()).isEqualTo(ClusterVersion.REQUIRED);
      assertThat(state.incarnation().isBound()).isTrue();

      cluster.start("n3");
      cluster.awaitVoters("n1", "n2", "n3");
      cluster.awaitSameState();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        UNVERSIONED,
        RELEASE_0_2,
        RELEASE_0_3,
        RELEASE_0_4,
        RELEASE_0_5,
        RELEASE_0_5_CRASHED,
        RELEASE_0_6,
        RELEASE_0_6_CRASHED
      })
  void releasedDataIsKeptAndUpgradedToTheNewestClusterVersion(String release) throws Exception {
    unpack(release);
    try (LocalCluster cluster = new LocalCluster(root, NAMES.size(), 100_000)) {
      if (release.equals(UNVERSIONED)) {
        rememberFirstAddresses();
      }
      cluster.startAll();
      cluster.awaitLeader();
      for (String name : NAMES) {
        await("the newest cluster version at " + name)
            .until(() -> cluster.replica(name).state().clusterVersion() == ClusterVersion.NEWEST);
        await("an incarnation ID at " + name)
            .until(() -> cluster.replica(name).state().incarnation().isBound());
      }
      cluster.awaitSameState();
      boolean hasLocks = !List.of(UNVERSIONED, RELEASE_0_2).contains(release);
      NAMES.forEach(name -> assertHoldsWhatItHeld(cluster.replica(name), hasLocks ? 5 : 4));
      if (hasLocks) {
        NAMES.forEach(name -> assertKeepsIncarnationAndLocks(cluster.replica(name).state()));
      }
      if (!release.equals(UNVERSIONED)) {
        NAMES.forEach(name -> assertKeepsUsersMembersAndEvents(cluster.member(name)));
        disableAuth(cluster);
      }

      cluster.apply(new Command.SetAlarm(7, Alarm.NO_SPACE, false));
      cluster.assertGrants(6);
      Command revoke =
          new Command.Revoke(LeaseIds.of(1), RevokeCause.REQUESTED, Command.NOT_FENCED);
      assertThat(cluster.apply(revoke)).isEqualTo(new Outcome.Revoked(1, revision() + 1));
      cluster.stopAll();
      cluster.startAll();
      cluster.awaitLeader();
      cluster.awaitSameState();
      for (String name : NAMES) {
        assertThat(cluster.replica(name).state().leases().get(1)).isNull();
        assertThat(cluster.replica(name).state().leases().get(6)).isNotNull();
        try (KeyReadTransaction keys = cluster.replica(name).state().openKeys()) {
          assertThat(keys.get(ByteArray.utf8("attached/a"), keys.revision())).isNull();
          assertThat(value(keys, "attached/a", revision())).isEqualTo(ByteArray.utf8("a"));
        }
      }
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void anEarlierReleaseIsRefusedBeforeTheClusterHasAVersion() throws Exception {
    unpack(UNVERSIONED);
    try (LocalCluster cluster = new LocalCluster(root, NAMES.size(), 100_000)) {
      rememberFirstAddresses();
      cluster.start("n1");
      EarlierMember former =
          new EarlierMember(cluster.member("n1").clusterId(), "n2", "0".repeat(32));
      ManagedChannel channel =
          former.connect(new PeerAddress("localhost", cluster.link("n1").port()));
      try {
        assertThat(LinkProbe.open(channel)).contains("runs an earlier release");
        RegisterReply reply = former.register(channel);
        assertThat(reply.getResult()).isEqualTo(Result.REFUSED);
        assertThat(reply.getDetail()).contains("runs an earlier release");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /**
   * Simulates a first start with the original addresses. This test's members use different ones,
   * since the original ports may be in use.
   */
  private void rememberFirstAddresses() throws Exception {
    Map<String, PeerAddress> first = new TreeMap<>();
    NAMES.forEach(name -> first.put(name, PeerAddress.parse(expected.getProperty(name))));
    ClusterIdentity formed = ClusterIdentity.ofNew("test", first);
    for (String name : NAMES) {
      Path directory = root.resolve(name);
      MemberIdentity member = MemberIdentity.ofInitialMember(formed, name);
      assertThat(ClusterFile.read(directory, formed, name)).isEqualTo(member);
      try (DataDirectory opened = DataDirectory.open(directory, name, formed.id(), () -> 7)) {
        assertThat(opened.isFresh()).isFalse();
        ClusterFile.write(directory, member);
      }
    }
  }

  private void assertKeepsIncarnationAndLocks(ReplicatedState state) {
    assertThat(Long.toString(state.incarnation().id())).isEqualTo(expected.getProperty("history"));
    assertThat(state.locks().wasReleased(ByteArray.utf8("job/2"), revision() - 3)).isTrue();
    assertThat(state.locks().notes().of(3, ByteArray.utf8("job/3")).priority()).isEqualTo(7);
    assertThat(state.locks().notes().of(8, ByteArray.utf8("job/8")).request().reason())
        .isEqualTo("deploy");
  }

  private void assertHoldsWhatItHeld(Replica replica, int leases) {
    assertThat(replica.state().leases().size()).isEqualTo(leases);
    for (long leaseId : new long[] {1, 2, 3, -5}) {
      assertThat(replica.state().leases().get(leaseId).ttlMillis()).isEqualTo(86_400_000);
    }
    assertThat(replica.state().leases().get(1).endMillis()).isZero();
    assertThat(replica.state().leases().get(2).endMillis()).isEqualTo(40_000_000);
    assertThat(replica.state().leases().get(3).endMillis()).isEqualTo(51_000_000);
    assertThat(replica.state().alarms()).containsExactly(new AlarmRecord(7, Alarm.NO_SPACE));
    assertThat(replica.state().revision()).isEqualTo(revision());
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      assertThat(keys.compactedRevision()).isEqualTo(10);
      assertThat(value(keys, "history", revision())).isEqualTo(ByteArray.utf8("value 20"));
      assertThat(value(keys, "history", 15)).isEqualTo(ByteArray.utf8("value 14"));
      assertThat(keys.get(ByteArray.utf8("attached/a"), revision()).leaseId()).isEqualTo(1);
      assertThat(value(keys, "attached/b", revision())).isEqualTo(ByteArray.utf8("b"));
      assertThat(keys.get(ByteArray.utf8("ended"), revision())).isNull();
      assertThat(value(keys, "ended", 24)).isEqualTo(ByteArray.utf8("e"));
      assertThat(keys.get(ByteArray.utf8("deleted"), revision())).isNull();
    }
  }

  private void assertKeepsUsersMembersAndEvents(RaftMember member) {
    Replica replica = member.replica();
    AuthState auth = replica.state().auth();
    assertThat(auth.mode()).isEqualTo(AuthMode.ON);
    assertThat(auth.user("web").roles()).containsExactly("app");
    assertThat(auth.role("app").permissions()).hasSize(1);
    assertThat(auth.limits())
        .containsExactly(new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("web"), 9));

    assertThat(Long.toString(member.clusterId())).isEqualTo(expected.getProperty("cluster.id"));
    assertThat(replica.log().voters()).isEqualTo(NAMES);
    assertThat(member.members().list())
        .extracting(one -> Long.toString(one.id()))
        .containsExactlyInAnyOrderElementsOf(
            NAMES.stream().map(name -> expected.getProperty(name + ".id")).toList());
    assertThat(((JraftReplica) replica).memberships())
        .filteredOn(one -> !one.isPresent())
        .hasSize(1);

    assertThat(replica.state().eventsBefore(Long.MAX_VALUE, Integer.MAX_VALUE))
        .extracting(events -> events.index() + ":" + Arrays.hashCode(events.record().array()))
        .endsWith(expected.getProperty("events").split(",", -1));
  }

  private static void disableAuth(LocalCluster cluster) {
    LoggedCommand disable =
        new LoggedCommand(
            RequestId.NONE,
            new ClientIdentity("root", ""),
            new Command.ChangeAuth(new AuthChange.Disable()));
    await("root has disabled authentication")
        .until(
            () -> {
              Replica leader = cluster.replica(cluster.awaitLeader());
              CompletableFuture<ProposalResult> result = new CompletableFuture<>();
              leader.log().propose(disable, leader.log().leadership().term(), result::complete);
              return LocalCluster.resultOf(result) instanceof ProposalResult.Applied;
            });
  }

  private long revision() {
    return Long.parseLong(expected.getProperty("revision"));
  }

  private static ByteArray value(KeyReadTransaction keys, String key, long revision) {
    VersionedKeyValue found = keys.get(ByteArray.utf8(key), revision);
    assertThat(found).as(key).isNotNull();
    return found.value();
  }
}
