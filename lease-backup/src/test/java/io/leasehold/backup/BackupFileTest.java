package io.leasehold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
  private static final Path OF_ETCD = Path.of("src/test/resources/etcd-3.5.db");

  @TempDir Path temp;

  private Path file() {
    return temp.resolve("backup.db");
  }

  private void assertNothingElseIsLeft() throws IOException {
    try (Stream<Path> files = Files.list(temp)) {
      assertThat(files).containsExactly(file());
    }
  }

  @Test
  void wholeBackupReplacesTheFormerOne() throws IOException {
    Files.writeString(file(), "the former one");
    byte[] whole = Files.readAllBytes(OF_ETCD);
    BackupFile.write(file(), out -> out.write(whole));
    assertThat(file()).hasBinaryContent(whole);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
    assertNothingElseIsLeft();
  }

  @Test
  void failedWriteKeepsThePreviousBackup() throws IOException {
    Files.writeString(file(), "the former one");
    byte[] whole = Files.readAllBytes(OF_ETCD);
    assertThatThrownBy(
            () -> BackupFile.write(file(), out -> out.write(Arrays.copyOf(whole, 8192 + 32))))
        .isInstanceOf(BackupException.class);
    assertThatThrownBy(
            () ->
                BackupFile.write(
                    file(),
                    out -> {
                      out.write(whole);
                      throw new IOException("No space left on device");
                    }))
        .hasMessage("No space left on device");
    assertThat(file()).hasContent("the former one");
    assertNothingElseIsLeft();
  }
}
