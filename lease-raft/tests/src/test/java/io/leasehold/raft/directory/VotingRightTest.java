package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VotingRightTest {
  @AutoClose private final DataDirectory directory;
  private final List<MemberRecord> predecessor =
      List.of(new MemberRecord("n1", "lost", List.of(), ""));

  VotingRightTest(@TempDir Path root) throws Exception {
    directory = DataDirectory.open(root, "n1", 1, () -> 7);
    directory.markJoining();
  }

  @Test
  void replacementIgnoresWhatPrecedesItsRecordAlsoAfterARestart() throws Exception {
    new VotingRight(directory).markRecorded(new LogPosition(3, 70));
    VotingRight right = new VotingRight(directory);

    assertThat(right.acceptsConfiguration(70, predecessor)).isFalse();
    assertThat(right.acceptsConfiguration(71, predecessor)).isTrue();
    assertThat(right.acceptsCandidate(new LogPosition(2, 99))).isFalse();
    assertThat(right.acceptsCandidate(new LogPosition(3, 69))).isFalse();
    assertThat(right.acceptsCandidate(new LogPosition(3, 70))).isTrue();
    assertThat(right.reasonWithheld(70, List.of("n2", "n3"))).contains("not caught up");
    assertThat(right.reasonWithheld(71, List.of("n1", "n2", "n3"))).isNull();
  }

  @Test
  void syncedEntryIsRequiredUntilASnapshotReplacesIt() throws Exception {
    directory.syncedPosition().advance(new LogPosition(5, 70));
    VotingRight right = new VotingRight(directory);
    assertThat(right.requiredEntry(new LogPosition(4, 69))).isEqualTo(new LogPosition(5, 70));
    assertThat(right.requiredEntry(new LogPosition(4, 70))).isEqualTo(new LogPosition(4, 70));
    assertThat(right.requiredEntry(new LogPosition(6, 60))).isEqualTo(new LogPosition(6, 60));
  }

  @Test
  void replacementBegunByRelease03WaitsUntilItsRecordIsApplied() throws Exception {
    Files.createFile(directory.recordedFile());
    VotingRight right = new VotingRight(directory);

    assertThat(right.acceptsConfiguration(99, predecessor)).isFalse();
    assertThat(
            right.acceptsConfiguration(
                1, List.of(new MemberRecord("n1", directory.identity(), List.of(), ""))))
        .isTrue();
  }
}
