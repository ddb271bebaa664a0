package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFileTest {
  private static final RandomSource RANDOM = new Random(7)::nextLong;
  private static final String TOKEN = "größe = %\n1";
  private static final ClusterIdentity FORMED = at(TOKEN, 1);
  private static final ClusterIdentity MOVED = at(TOKEN, 2);

  @TempDir Path directory;

  private static ClusterIdentity at(String token, int port) {
    return ClusterIdentity.ofNew(
        token, Map.of("n1", new PeerAddress("a", port), "n=2", new PeerAddress("::1", port)));
  }

  private ClusterIdentity read(ClusterIdentity configured) {
    return ClusterFile.read(directory, configured, "n1").cluster();
  }

  private void write(ClusterIdentity cluster) throws DataDirectoryException {
    ClusterFile.write(directory, MemberIdentity.ofInitialMember(cluster, "n1"));
  }

  private void memberOf(ClusterIdentity cluster) throws DataDirectoryException {
    try (DataDirectory opened = DataDirectory.open(directory, "n1", cluster.id(), RANDOM)) {
      opened.establish();
      opened.markStarted();
    }
  }

  @Test
  void aMemberStaysInItsClusterWhenTheAddressesChange() throws Exception {
    memberOf(FORMED);
    write(FORMED);
    assertThat(read(FORMED)).isEqualTo(FORMED);
    assertThat(read(MOVED)).isEqualTo(FORMED);
  }

  @Test
  void theListOfMembersInTheSettingsIsIgnoredAfterTheFirstStart() throws Exception {
    memberOf(FORMED);
    write(FORMED);
    assertThat(read(ClusterIdentity.ofNew(TOKEN, Map.of("n1", new PeerAddress("b", 3)))))
        .isEqualTo(FORMED);
  }

  @Test
  void aMemberThatWasAddedKeepsItsId() throws Exception {
    memberOf(FORMED);
    MemberIdentity added = new MemberIdentity(FORMED, "n1", -7, List.of());
    ClusterFile.write(directory, added);
    assertThat(ClusterFile.read(directory, MOVED, "n1")).isEqualTo(added);
    assertThat(added.id()).isEqualTo(-7);
    assertThat(added.raftAddress()).isEqualTo(ClusterIdentity.raftAddressOf(-7));
    Path file = directory.resolve(ClusterFile.FILE);
    Files.writeString(file, Files.readString(file).replace("added=f", "added=e"));
    assertThat(read(MOVED)).isEqualTo(MOVED);
  }

  /** So members that join, and those that are started again, need no other settings. */
  @Test
  void aRestoredClusterIsFoundByTheSettingsOfTheFormerOne() throws Exception {
    ClusterIdentity restored =
        ClusterIdentity.ofRestored(
            TOKEN, Map.of("n1", new PeerAddress("a", 1), "n=2", new PeerAddress("::1", 1)), "5f0c");
    assertThat(restored.id()).isNotEqualTo(FORMED.id());
    memberOf(restored);
    write(restored);
    assertThat(read(FORMED)).isEqualTo(restored);
  }

  @Test
  void anotherTokenIsAnotherCluster() throws Exception {
    memberOf(FORMED);
    write(FORMED);
    ClusterIdentity other = at("other", 1);
    assertThat(read(other)).isEqualTo(other);
    assertThatThrownBy(() -> DataDirectory.open(directory, "n1", other.id(), RANDOM))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("belongs to cluster");
  }

  @Test
  void missingOrDamagedFileFallsBackToTheConfiguredAddresses() throws Exception {
    memberOf(FORMED);
    assertThat(read(FORMED)).isEqualTo(FORMED);
    assertThat(read(MOVED)).isEqualTo(MOVED);
    write(FORMED);
    Path file = directory.resolve(ClusterFile.FILE);
    Files.writeString(file, Files.readString(file).replace("a:1=", "a:3="));
    assertThat(read(FORMED)).isEqualTo(FORMED);
    assertThat(read(MOVED)).isEqualTo(MOVED);
    Files.writeString(file, "nonsense=1\n");
    assertThat(read(MOVED)).isEqualTo(MOVED);
  }

  @Test
  void aDirectoryInWhichRaftNeverRanBelongsToTheConfiguredCluster() throws Exception {
    write(FORMED);
    assertThat(read(MOVED)).isEqualTo(MOVED);
    try (DataDirectory opened = DataDirectory.open(directory, "n1", FORMED.id(), RANDOM)) {
      opened.establish();
    }
    assertThat(read(MOVED)).isEqualTo(MOVED);
  }
}
