package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locates the Raft log, vote and snapshot directories of a member, and detects whether their data
 * was lost or replaced.
 *
 * <p>The log and the vote each carry a marker with the identity of the member, made before the
 * library first runs: a folder that was emptied, or came from elsewhere, lacks it, while one that
 * the library had no time to use does not.
 */
record RaftFolders(Path root) {
  /** No leading dot, so that deleting everything in a folder also deletes the marker. */
  private static final String MARKER = "OWNER";

  private static final String TEMPORARY_SUFFIX = ".tmp";

  Path log() {
    return root.resolve("log");
  }

  Path meta() {
    return root.resolve("meta");
  }

  Path snapshot() {
    return root.resolve("snapshot");
  }

  /** Returns the files of the log. */
  List<Path> logFiles() throws IOException {
    return contents(log());
  }

  /** Returns whether JRaft has stored anything here. */
  boolean holdAnything() throws IOException {
    return !contents(log()).isEmpty()
        || !contents(meta()).isEmpty()
        || !contents(snapshot()).isEmpty();
  }

  /** Creates the folders and their markers durably. */
  void mark(String identity) throws IOException {
    for (Path folder : List.of(log(), meta())) {
      Files.createDirectories(folder);
      IdentityFile.replace(folder.resolve(MARKER), identity + "\n");
    }
    IdentityFile.syncDirectory(root);
  }

  /**
   * Describes briefly what is missing from the folders of a member that ran here; null if nothing
   * is.
   */
  @Nullable String objection(String identity) throws IOException {
    for (Path folder : List.of(log(), meta())) {
      Path marker = folder.resolve(MARKER);
      if (!Files.exists(marker)) {
        return folder + " is missing or was emptied";
      }
      if (!Files.readString(marker).strip().equals(identity)) {
        return folder + " belongs to another data directory";
      }
    }
    boolean voted = !contents(meta()).isEmpty();
    boolean logged = holdsEntries(log());
    if (logged && !voted) {
      return meta() + " no longer has the Raft term and vote";
    }
    if (hasUsedLog() && !Files.exists(log().resolve("CURRENT"))) {
      return log() + " no longer has the Raft log";
    }
    // RocksDB would open such a log without an error, and create a new WAL.
    if (hasUsedLog() && logFiles().stream().noneMatch(RaftFolders::isWal)) {
      return log() + " no longer has the *.log file that holds the end of the Raft log";
    }
    return null;
  }

  /**
   * Returns whether a complete log must exist. JRaft creates the log before it stores a term. A
   * restore leaves the same marker as an interrupted reset.
   */
  private boolean hasUsedLog() throws IOException {
    return !contents(meta()).isEmpty() && !new LogResetMarker(this).isDisconnected();
  }

  private static boolean isWal(Path file) {
    return file.getFileName().toString().matches("\\d+\\.log");
  }

  /** The log is a RocksDB: entries are in tables, or in a write-ahead log that is not empty. */
  private static boolean holdsEntries(Path log) throws IOException {
    for (Path file : contents(log)) {
      String name = file.getFileName().toString();
      if (name.endsWith(".sst") || (isWal(file) && Files.size(file) > 0)) {
        return true;
      }
    }
    return false;
  }

  private static List<Path> contents(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> !file.endsWith(MARKER))
          .filter(file -> !file.toString().endsWith(TEMPORARY_SUFFIX))
          .toList();
    }
  }
}
