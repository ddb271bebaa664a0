package io.leasehold.raft.storage.db;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.raft.cluster.FileLoss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;

class DatabaseTest {
  private static final int TABLES = 3;

  /** Threads that race for the first error rarely change their order. */
  private static final int STARTS = 500;

  @TempDir Path dir;

  @Test
  void everyStartNamesTheSameOfSeveralMissingTables() throws IOException {
    writeTables();
    List<Path> tables = FileLoss.find(dir, ".sst");
    assertThat(tables).hasSize(TABLES);
    for (Path table : tables) {
      Files.delete(table);
    }
    String refusal = catchThrowable(() -> Database.open(dir)).getMessage();
    assertThat(refusal).contains(".sst: No such file");
    for (int start = 0; start < STARTS; start++) {
      assertThatThrownBy(() -> Database.open(dir)).hasMessage(refusal);
    }
  }

  private void writeTables() {
    try (Database database = Database.open(dir);
        FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      for (int table = 0; table < TABLES; table++) {
        byte[] row = {(byte) table};
        database.use("cannot write", db -> db.put(row, row));
        database.use("cannot flush", db -> db.flush(flush));
      }
    }
  }
}
