package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists a marker while the Raft log is emptied after a snapshot install, so that a crash is not
 * mistaken for data loss.
 *
 * <p>The Raft library deletes the log before it makes the next one. Without this record a member
 * that was killed in between could not be distinguished from one that lost its log, which must not
 * vote. Used by one thread at a time.
 */
public final class LogResetMarker {
  private static final Logger LOG = LoggerFactory.getLogger(LogResetMarker.class);
  private static final String SNAPSHOT_PREFIX = "snapshot_";

  private final RaftFolders folders;
  private final Path record;

  LogResetMarker(RaftFolders folders) {
    this.folders = folders;
    this.record = folders.root().resolve("log-reset");
  }

  /**
   * Records durably that the log is about to be emptied.
   *
   * @param nextIndex first index of the next log; a snapshot holds everything before it
   */
  public void begin(long nextIndex) throws IOException {
    IdentityFile.replace(record, nextIndex + "\n");
  }

  /** Deletes the record durably. Call before anything is appended to the next log. */
  public void end() throws IOException {
    if (Files.deleteIfExists(record)) {
      IdentityFile.syncDirectory(folders.root());
    }
  }

  /** Returns whether a reset was interrupted and the snapshot that replaces the log exists. */
  public boolean isDisconnected() throws IOException {
    if (!Files.exists(record)) {
      return false;
    }
    long nextIndex;
    try {
      nextIndex = Long.parseLong(Files.readString(record).strip());
    } catch (NumberFormatException e) {
      return false;
    }
    return lastSnapshotIndex() >= nextIndex - 1;
  }

  /** Empties the log if a reset was interrupted. Call before the log is opened. */
  public void resume() throws IOException {
    if (!isDisconnected()) {
      return;
    }
    LOG.info("{}: starting a new log after the snapshot", folders.log());
    for (Path file : folders.logFiles()) {
      Files.delete(file);
    }
    IdentityFile.syncDirectory(folders.log());
  }

  private long lastSnapshotIndex() throws IOException {
    if (!Files.isDirectory(folders.snapshot())) {
      return -1;
    }
    try (Stream<Path> files = Files.list(folders.snapshot())) {
      List<String> names = files.map(file -> String.valueOf(file.getFileName())).toList();
      return names.stream()
          .filter(name -> name.matches(SNAPSHOT_PREFIX + "\\d{1,18}"))
          .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT_PREFIX.length())))
          .max()
          .orElse(-1);
    }
  }
}
