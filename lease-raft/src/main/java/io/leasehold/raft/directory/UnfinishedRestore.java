package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * Marks a data directory while a backup is restored into it. After an interruption, no member
 * starts there, and the next restore may delete the files. Stateless.
 */
public final class UnfinishedRestore {
  private static final String FILE = "restoring";

  /** What a restore writes. Nothing else is ever deleted. */
  private static final Set<String> WRITTEN =
      Set.of(
          "raft",
          "state",
          "reserve",
          "started",
          ClusterFile.FILE,
          IdentityFile.FILE,
          DataDirectory.VARIABLES_MARKER);

  private UnfinishedRestore() {}

  /** Marks a directory, before anything else is written to it. */
  public static void begin(Path root) throws IOException {
    Files.createFile(root.resolve(FILE));
    IdentityFile.syncDirectory(root);
  }

  public static void end(Path root) throws IOException {
    Files.delete(root.resolve(FILE));
  }

  /** A restore writes the identity last, so a directory that has one is complete. */
  static boolean isIn(Path root) {
    return Files.isRegularFile(root.resolve(FILE))
        && !Files.exists(root.resolve(IdentityFile.FILE));
  }

  /** Returns whether a file may be in a directory that counts as empty. */
  public static boolean isHarmless(Path file) {
    return file.endsWith(RestoredFolder.LOST_AND_FOUND) || file.endsWith(DirectoryLock.FILE);
  }

  /** Deletes what an interrupted restore has left, if anything. */
  public static void discard(Path root) throws IOException {
    if (!isIn(root)) {
      return;
    }
    try (DirectoryLock lock = DirectoryLock.tryLock(root);
        Stream<Path> files = Files.list(root)) {
      if (lock == null) {
        throw new IOException("another restore is running in this directory");
      }
      // The other restore may have finished before it released the lock.
      if (isIn(root)) {
        List<Path> left = files.filter(one -> !isHarmless(one) && !one.endsWith(FILE)).toList();
        for (Path file : left) {
          if (!WRITTEN.contains(String.valueOf(file.getFileName()).replaceFirst("\\.tmp$", ""))) {
            throw new IOException(file + " was not written by a restore; move it elsewhere");
          }
        }
        for (Path file : left) {
          PathUtils.delete(file);
        }
        end(root);
      }
    }
  }
}
