package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncedPositionTest {
  @TempDir Path root;

  @Test
  void lostEntryStaysOnRecordUntilTheLogPassesIt() throws IOException {
    try (SyncedPosition position = open()) {
      position.advance(new LogPosition(3, 70));
      position.advance(new LogPosition(2, 80));
      position.retreat(new LogPosition(2, 80), new LogPosition(2, 50));
      assertThat(open().get()).isEqualTo(new LogPosition(3, 70));

      position.advance(new LogPosition(4, 60));
      assertThat(open().get()).isEqualTo(new LogPosition(4, 60));
    }
  }

  @Test
  void damagedFileProvesNothing() throws IOException {
    try (SyncedPosition position = open()) {
      position.advance(new LogPosition(3, 70));
    }
    Path file = root.resolve("last-synced");
    byte[] intact = Files.readAllBytes(file);
    for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
      byte[] flipped = intact.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, bit / Byte.SIZE))) {
        Files.write(file, damaged);
        assertThat(open().get()).isEqualTo(LogPosition.NONE);
      }
    }
  }

  private SyncedPosition open() {
    return new SyncedPosition(root.resolve("last-synced"));
  }
}
