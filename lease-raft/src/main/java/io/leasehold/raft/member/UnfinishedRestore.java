package io.leasehold.raft.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;

/**
 * Marks a data directory while a backup is restored into it. After an interruption, no member
 * starts there, and the next restore may delete the files. Stateless.
 */
public final class UnfinishedRestore {
  private static final String FILE = "restoring";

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
    return Files.exists(root.resolve(FILE)) && !Files.exists(root.resolve(IdentityFile.FILE));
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
        for (Path file : files.filter(one -> !isHarmless(one) && !one.endsWith(FILE)).toList()) {
          FileUtils.forceDelete(file.toFile());
        }
        end(root);
      }
    }
  }
}
