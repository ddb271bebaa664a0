package io.leasehold.raft.storage.db;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * Replaces the state directory in crash-safe steps. After any step, {@link #completeReplacement}
 * can finish or undo the replacement:
 *
 * <ol>
 *   <li>{@code state.incoming} is filled and synced,
 *   <li>{@code state} becomes {@code state.outgoing},
 *   <li>{@code state.incoming} becomes {@code state},
 *   <li>{@code state.outgoing} is deleted.
 * </ol>
 *
 * Stateless; called by the thread that opens or replaces the state.
 */
public final class StateFiles {
  private static final String INCOMING_SUFFIX = ".incoming";
  private static final String OUTGOING_SUFFIX = ".outgoing";
  private static final String COPY_SUFFIX = ".copy-";
  private static final String TABLE_SUFFIX = ".sst";

  private StateFiles() {}

  static Path incoming(Path dir) {
    return sibling(dir, INCOMING_SUFFIX);
  }

  /** Returns the directory of a copy, which lasts no longer than the process that made it. */
  public static Path copy(Path dir, long number) {
    return sibling(dir, COPY_SUFFIX + number);
  }

  private static Path outgoing(Path dir) {
    return sibling(dir, OUTGOING_SUFFIX);
  }

  /** Fills the incoming directory from the snapshot, which stays as it is, and syncs it. */
  static void prepareReplacement(Path dir, Path snapshotFiles) throws IOException {
    Path incoming = incoming(dir);
    PathUtils.delete(incoming);
    Files.createDirectories(incoming);
    for (Path file : list(snapshotFiles)) {
      linkOrCopy(file, incoming.resolve(file.getFileName()));
    }
    syncTree(incoming);
  }

  /** Replaces the state directory, whose database is closed, with the incoming directory. */
  static void replace(Path dir) throws IOException {
    PathUtils.delete(outgoing(dir));
    Files.move(dir, outgoing(dir), StandardCopyOption.ATOMIC_MOVE);
    Files.move(incoming(dir), dir, StandardCopyOption.ATOMIC_MOVE);
    sync(parent(dir));
    PathUtils.delete(outgoing(dir));
  }

  /**
   * Recovers from a replacement interrupted by a crash. A crash between the two renames leaves no
   * state directory, so the old one is renamed back: the snapshot still exists and will be
   * installed again. Deletes leftover copies.
   */
  static void completeReplacement(Path dir) throws IOException {
    Path outgoing = outgoing(dir);
    if (!Files.exists(dir) && Files.exists(outgoing)) {
      Files.move(outgoing, dir, StandardCopyOption.ATOMIC_MOVE);
      sync(parent(dir));
    }
    PathUtils.delete(outgoing);
    PathUtils.delete(incoming(dir));
    String copies = dir.getFileName() + COPY_SUFFIX;
    for (Path file : Files.exists(parent(dir)) ? list(parent(dir)) : List.<Path>of()) {
      if (String.valueOf(file.getFileName()).startsWith(copies)) {
        PathUtils.delete(file);
      }
    }
  }

  /** Returns whether a database has ever kept something here. */
  static boolean holdsTables(Path dir) throws IOException {
    return list(dir).stream().anyMatch(StateFiles::isTable);
  }

  /** Syncs every file of a directory, the directory, and its parent. */
  public static void syncTree(Path dir) throws IOException {
    for (Path file : list(dir)) {
      sync(file);
    }
    sync(dir);
    sync(parent(dir));
  }

  /** Table files never change, so a link will do; the others are small and are written to. */
  private static void linkOrCopy(Path file, Path copy) throws IOException {
    if (isTable(file)) {
      try {
        Files.createLink(copy, file);
        return;
      } catch (IOException | UnsupportedOperationException e) {
        // Another file system, or one without links: copying will report any other error.
      }
    }
    Files.copy(file, copy);
  }

  private static boolean isTable(Path file) {
    return file.toString().endsWith(TABLE_SUFFIX);
  }

  private static List<Path> list(Path dir) throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files.toList();
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static Path sibling(Path dir, String suffix) {
    return parent(dir).resolve(dir.getFileName() + suffix);
  }

  private static Path parent(Path dir) {
    Path parent = dir.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(dir + " has no parent directory");
    }
    return parent;
  }
}
