package io.leasehold.raft.jraft.log;

import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/**
 * Assembles readable logs from the remains of a log that RocksDB cannot open. Each consists of
 * links to the original files, and is only for {@link StoredLog#openReadOnly}. Stateless.
 */
public final class LogSalvage {
  /** Above the numbers of an empty database's own files. */
  private static final int FIRST_WAL_NUMBER = 100_000;

  private LogSalvage() {}

  /** Creates the logs in a folder, and returns them, the most complete one first. */
  public static List<Path> assemble(Path log, Path scratch) throws IOException {
    if (!Files.isDirectory(log)) {
      return List.of();
    }
    return List.of(
        withNewestManifest(log, Files.createDirectories(scratch.resolve("all-files"))),
        ofWalsAlone(log, Files.createDirectories(scratch.resolve("wals"))));
  }

  /** Replaces the file CURRENT, which only names the manifest. */
  private static Path withNewestManifest(Path log, Path target) throws IOException {
    List<String> names;
    try (Stream<Path> files = Files.list(log)) {
      names =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> !name.equals("CURRENT"))
              .sorted()
              .toList();
    }
    for (String name : names) {
      Files.createSymbolicLink(target.resolve(name), log.resolve(name));
      if (name.matches("MANIFEST-\\d+")) {
        Files.writeString(target.resolve("CURRENT"), name + "\n");
      }
    }
    return target;
  }

  /** The WALs hold the latest entries, and need neither the manifest nor a table. */
  private static Path ofWalsAlone(Path log, Path target) throws IOException {
    try {
      StoredLog.open(target).close();
    } catch (RocksDBException e) {
      throw new IOException(target + ": " + Exceptions.message(e), e);
    }
    int number = FIRST_WAL_NUMBER;
    for (Path wal : new WalFiles(log).oldestFirst()) {
      Files.createSymbolicLink(target.resolve(number++ + ".log"), wal);
    }
    return target;
  }
}
