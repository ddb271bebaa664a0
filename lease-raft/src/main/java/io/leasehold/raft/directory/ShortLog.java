package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member's log is shorter than another member has known it to be, as after a
 * virtual machine was reset to a snapshot. Until it has caught up, this member could elect a leader
 * that lacks acknowledged entries (rule S9). A file keeps the finding across restarts. Any thread.
 */
public final class ShortLog {
  private static final Logger LOG = LoggerFactory.getLogger(ShortLog.class);

  private final Path file;

  /** The index that the log must reach. */
  private final AtomicLong needed = new AtomicLong();

  /** The index in the file; 0 while there is none. Written under this lock. */
  private volatile long marked;

  public ShortLog(DataDirectory directory) throws DataDirectoryException {
    this.file = directory.root().resolve("short-log");

    try {
      if (Files.exists(file)) {
        needed.set(Long.parseLong(Files.readString(file).strip()));
        marked = -1; // so that the warning is repeated
      }
    } catch (IOException | NumberFormatException e) {
      throw new DataDirectoryException(file + ": cannot be read: " + e.getMessage(), e);
    }
  }

  /** Records that another member has known this member's synced log to reach an index. */
  public void wasKnownUpTo(long index) {
    needed.accumulateAndGet(index, Math::max);
  }

  /** Returns whether this member must not vote. Does not block. */
  public boolean isShort(LogProgress log) {
    return log.heldIndex() < needed.get();
  }

  /** Returns whether the file has to be written or deleted. Does not block. */
  public boolean isChanged(LogProgress log) {
    return log.isOpen() && marked != (isShort(log) ? needed.get() : 0);
  }

  /** Writes or deletes the file, and logs the change. Blocks. */
  public synchronized void persist(LogProgress log) {
    long index = needed.get();
    long held = log.heldIndex();
    try {
      if (!log.isOpen() || (held < index ? marked == index : marked == 0)) {
        return;
      }
      if (held < index) {
        LOG.warn(
            "the log ends at entry {}, but this member has acknowledged entry {}: its data directory is an old copy, or the disk lost writes. It does not vote until a leader has sent it the rest",
            held,
            index);
        marked = index;
        IdentityFile.replace(file, index + "\n");
      } else {
        LOG.info("the log has reached entry {}: this member can vote again", index);
        marked = 0;
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot be written: {}", file, e.getMessage());
    }
  }
}
