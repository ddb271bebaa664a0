package io.leasehold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStatusTest {
  private static final Path OF_ETCD = Path.of("src/test/resources/etcd-3.5.db");

  @TempDir Path temp;

  /** What {@code etcdutl snapshot status} of etcd 3.5.30 prints: dffd35af, 12, 28, 53 kB. */
  @Test
  void statusIsThatOfEtcdutl() throws IOException {
    assertThat(FileStatus.of(OF_ETCD)).isEqualTo(new FileStatus(0xdffd35af, 12, 28, 53_248));
  }

  @Test
  void statusOfADamagedBackupFails() throws IOException {
    byte[] bytes = Files.readAllBytes(OF_ETCD);
    bytes[30_000]++;
    Path file = Files.write(temp.resolve("damaged.db"), bytes);
    assertThatThrownBy(() -> FileStatus.of(file)).isInstanceOf(BackupException.class);
  }
}
