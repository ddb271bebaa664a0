package io.leasehold.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
final class DiskInfoTest {
  @TempDir Path sys;

  @Test
  void readsWhetherExt4HasAJournal() throws IOException {
    addDevice("254:0", "vda", "<none>\n");
    addDevice("7:1", "loop1", "812\n");

    assertThat(DiskInfo.describe("ext4", "254:0", sys)).isEqualTo("ext4 without a journal");
    assertThat(DiskInfo.describe("ext4", "7:1", sys))
        .isEqualTo("ext4 with a journal, on a loop device");
    assertThat(DiskInfo.describe("ext4", "8:0", sys)).isEqualTo("ext4, journal unknown");
    assertThat(DiskInfo.describe("tmpfs", "0:25", sys)).isEqualTo("tmpfs");
  }

  private void addDevice(String number, String name, String journalTask) throws IOException {
    Path device = Files.createDirectories(sys.resolve("fs/ext4/" + name));
    Files.writeString(device.resolve("journal_task"), journalTask);
    Files.createSymbolicLink(
        Files.createDirectories(sys.resolve("dev/block")).resolve(number), device);
  }
}
