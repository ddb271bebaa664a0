package io.leasehold.raft.jraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageFaultTest {
  private static final String ADVICE = "; start it once with --replace-member";

  @TempDir Path root;

  @Test
  void fullDiskAdvisesFreeingSpaceNotReplacingTheMember() {
    StorageFault fault = new StorageFault(root);
    fault.note("While appending to file: /data/raft/log/000004.log: No space left on device");
    fault.note("what failed because of that");
    assertThat(fault.describe("Corrupted LogStorage", ADVICE))
        .startsWith("While appending to file: /data/raft/log/000004.log: No space left on device")
        .contains("free up disk space")
        .doesNotContain("--replace-member");
  }

  @Test
  void logThatOpensAtTheSecondAttemptAdvisesARestartNotReplacingTheMember() {
    StorageFault fault = new StorageFault(root);
    fault.note("/data/raft/log: " + StorageFault.OPENS_NOW);
    assertThat(fault.describe("see the errors above", ADVICE))
        .startsWith("/data/raft/log: ")
        .endsWith("check the free disk space, and restart the member");
  }

  @Test
  void folderThatCannotBeWrittenToIsNamed() {
    Path missing = root.resolve("meta");
    assertThat(new StorageFault(missing).describe("Fail to save raft meta", ADVICE))
        .startsWith("cannot write to " + missing)
        .endsWith(ADVICE);
  }

  @Test
  void callersReasonIsUsedIfNoFaultWasRecorded() {
    assertThat(new StorageFault(root).describe("the log is damaged", ADVICE))
        .isEqualTo("the log is damaged" + ADVICE);
    assertThat(root).isEmptyDirectory();
  }
}
