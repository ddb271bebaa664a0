package io.leasehold.raft.jraft.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the files of a snapshot that is being fetched, whole or in part, until the snapshot is
 * complete.
 *
 * <p>Each file is named after its checksum, so that data fetched for one snapshot is reused for the
 * next, which shares most of its files. One thread at a time.
 */
final class SnapshotDownloadCache {
  private final Path folder;

  SnapshotDownloadCache(Path folder) {
    this.folder = folder;
  }

  /** Returns where a file is kept. */
  Path file(String name, String checksum) {
    return folder.resolve(checksum + "-" + name.replace('/', '-'));
  }

  /** Deletes all other files, and creates the folder. */
  void retain(Set<Path> wanted) throws IOException {
    Files.createDirectories(folder);
    delete(wanted);
  }

  /** Deletes everything. */
  void clear() throws IOException {
    if (Files.isDirectory(folder)) {
      delete(Set.of());
      Files.delete(folder);
    }
  }

  private void delete(Set<Path> except) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(file -> !except.contains(file)).toList()) {
        Files.delete(file);
      }
    }
  }
}
