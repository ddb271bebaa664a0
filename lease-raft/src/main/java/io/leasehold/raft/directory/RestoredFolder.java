package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * Replaces a member's data with restored data during a recovery, and keeps the former data in a
 * folder beside it.
 *
 * <p>The identity file is moved out first and moved in last. Without it no member starts in the
 * directory, and the next attempt can detect that this one was interrupted. Stateless; used by the
 * process that has locked the directory.
 */
public final class RestoredFolder {
  private static final String RESTORED = "restored";
  private static final String FORMER = "former";

  /** Belongs to the file system, where the data directory is its root. */
  public static final String LOST_AND_FOUND = "lost+found";

  /**
   * What is not moved: the folders themselves, the file that is locked, and how settings are read.
   */
  private static final Set<String> STAYING =
      Set.of(RESTORED, FORMER, "lock", LOST_AND_FOUND, DataDirectory.VARIABLES_MARKER);

  /** Exists once all former data have been moved to their folder. */
  private static final String ALL_MOVED = "moved";

  private RestoredFolder() {}

  /** Returns where the restored data are made. */
  public static Path restored(Path root) {
    return root.resolve(RESTORED);
  }

  /** Returns where the former data are kept. */
  public static Path former(Path root) {
    return root.resolve(FORMER);
  }

  /** Returns whether a move is in progress or was interrupted. */
  public static boolean isBeingMoved(Path root) {
    return !Files.exists(root.resolve(IdentityFile.FILE))
        && Files.exists(restored(root).resolve(IdentityFile.FILE));
  }

  /** Deletes restored data that were never moved, complete or not. */
  public static void discard(Path root) throws IOException {
    PathUtils.delete(restored(root));
  }

  /** Moves the data, or completes an interrupted move. */
  public static void move(Path root) throws IOException {
    Path restored = restored(root);
    Path former = former(root);
    if (!Files.exists(former.resolve(ALL_MOVED))) {
      Files.createDirectories(former);
      moveIfThere(root.resolve(IdentityFile.FILE), former.resolve(IdentityFile.FILE));
      IdentityFile.syncDirectory(root);
      for (Path file : list(root)) {
        if (!STAYING.contains(name(file))) {
          Files.move(file, former.resolve(name(file)));
        }
      }
      Files.createFile(former.resolve(ALL_MOVED));
      IdentityFile.syncDirectory(former);
    }
    for (Path file : list(restored)) {
      if (!STAYING.contains(name(file)) && !name(file).equals(IdentityFile.FILE)) {
        Files.move(file, root.resolve(name(file)));
      }
    }
    IdentityFile.syncDirectory(root);
    moveIfThere(restored.resolve(IdentityFile.FILE), root.resolve(IdentityFile.FILE));
    discard(root);
    IdentityFile.syncDirectory(root);
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static void moveIfThere(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.move(from, to);
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
