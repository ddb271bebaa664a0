package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Locks a data directory against other members, in this process and in others. Any thread.
 *
 * <p>The system releases a process's lock on a file as soon as the process closes any handle of
 * that file. So a second member in the process must not even open it.
 */
final class DirectoryLock implements AutoCloseable {
  static final String FILE = "lock";

  /** The directories that this process has locked. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel channel;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  private DirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /** Locks the directory; returns null when another member holds it. */
  static @Nullable DirectoryLock tryLock(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!HELD.add(real)) {
      return null;
    }
    DirectoryLock lock = null;
    try {
      lock = lockFile(real);
      return lock;
    } finally {
      if (lock == null) {
        HELD.remove(real);
      }
    }
  }

  private static @Nullable DirectoryLock lockFile(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = channel.tryLock() != null;
      return isLocked ? new DirectoryLock(directory, channel) : null;
    } catch (OverlappingFileLockException e) {
      return null; // held by this class in another class loader
    } finally {
      if (!isLocked) {
        channel.close();
      }
    }
  }

  /** Releases the lock. Further calls do nothing. */
  @Override
  public void close() {
    if (!isReleased.compareAndSet(false, true)) {
      return;
    }
    try {
      channel.close();
    } catch (IOException ignored) {
      // The lock is released at process exit at the latest.
    }
    HELD.remove(directory);
  }
}
