package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free space on the disks of a data directory, and keeps a reserve file when it gets
 * low.
 *
 * <p>The reserve is deleted when no other space is left. Then revokes, deletes and compactions
 * still have room in the log, and the member can start again. {@link #check} is called by one
 * thread at a time; any thread reads.
 */
public final class DiskSpace {
  /** Reports the size and free space of a disk. */
  interface Disk {
    long usableBytes() throws IOException;

    long totalBytes() throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  private static final String RESERVE_FILE = "reserve";

  /** Free space below which this member warns: the lesser of a size and a fraction of the disk. */
  private static final long LOW_BYTES_MAX = 2L << 30;

  private static final int LOW_PART = 5;

  /** Free space below which this member is short of space, by the same rule. */
  private static final long SHORT_BYTES_MAX = 256L << 20;

  private static final int SHORT_PART = 20;

  /** Size of the reserve, by the same rule. */
  private static final long RESERVE_BYTES_MAX = 64L << 20;

  private static final int RESERVE_PART = 50;

  /** The fraction of the shortage threshold that a member needs to run at all. */
  private static final int NEEDED_PART = 4;

  private static final int BUFFER_BYTES = 1 << 20;
  private static final long CHECK_MILLIS = 1_000;

  private final Path root;
  private final List<Disk> disks;
  private final Path reserve;
  private final AtomicBoolean isLow = new AtomicBoolean();
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile long totalBytes = Long.MAX_VALUE;
  private volatile boolean isShort;

  DiskSpace(Path root, List<Disk> disks) {
    this.root = root;
    this.disks = List.copyOf(disks);
    this.reserve = root.resolve(RESERVE_FILE);
  }

  /** Returns the monitor for a directory whose folders may be on separate disks. */
  static DiskSpace of(Path root, List<Path> folders) {
    return new DiskSpace(root, folders.stream().map(DiskSpace::disk).toList());
  }

  private static Disk disk(Path folder) {
    return new Disk() {
      @Override
      public long usableBytes() throws IOException {
        long usable = existing().toFile().getUsableSpace();
        return usable > 0 ? usable : store().getUsableSpace();
      }

      @Override
      public long totalBytes() throws IOException {
        long total = existing().toFile().getTotalSpace();
        return total > 0 ? total : store().getTotalSpace();
      }

      // Parses the mount table, which is slow; but File returns 0 for an error, and this throws.
      private FileStore store() throws IOException {
        return Files.getFileStore(existing());
      }

      // Folders are created later, on the disk of their parent.
      private Path existing() {
        Path path = folder;
        for (Path above = path.getParent();
            !Files.exists(path) && above != null;
            above = above.getParent()) {
          path = above;
        }
        return path;
      }
    };
  }

  /** Returns the free space on the fullest disk, as of the last check. */
  public long freeBytes() {
    return freeBytes;
  }

  /** Returns the size of the smallest disk, as of the last check. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Returns whether the free space is below the threshold for a warning. */
  public boolean isLow() {
    return isLow.get();
  }

  /** Returns whether this member lacks space for commands that grow the state. */
  public boolean isShort() {
    return isShort;
  }

  /**
   * Waits until there is enough space to run. A member that stopped on a full disk resumes as soon
   * as space is freed.
   */
  public void awaitSpace(ScheduledExecutorService timer) throws InterruptedException {
    if (hasRoomToRun()) {
      return;
    }
    LOG.error(
        "{}: the disk has {} MiB free and needs {} MiB; the member will start once there is room",
        root,
        freeBytes >> 20,
        neededBytes() >> 20);
    CountDownLatch isThere = new CountDownLatch(1);
    ScheduledFuture<?> looking =
        timer.scheduleWithFixedDelay(
            () -> {
              if (hasRoomToRun()) {
                isThere.countDown();
              }
            },
            CHECK_MILLIS,
            CHECK_MILLIS,
            TimeUnit.MILLISECONDS);
    try {
      isThere.await();
    } finally {
      looking.cancel(false);
    }
  }

  /** Checks the disks, and returns whether there is enough space to run. */
  boolean hasRoomToRun() {
    check();
    return freeBytes >= neededBytes();
  }

  private long neededBytes() {
    return limit(SHORT_BYTES_MAX, SHORT_PART) / NEEDED_PART;
  }

  /** Checks the free space, and keeps or releases the reserve. May block on the disk. */
  public void check() {
    try {
      totalBytes = smallest();
      long shortBytes = limit(SHORT_BYTES_MAX, SHORT_PART);
      long free = fullest();
      if (free < neededBytes() && Files.deleteIfExists(reserve)) {
        LOG.warn("{}: the disk is full; deleted the reserve file to free up space", root);
        free = fullest();
      }
      freeBytes = free;
      boolean isLowNow = free < limit(LOW_BYTES_MAX, LOW_PART);
      if (isLow.getAndSet(isLowNow) != isLowNow) {
        LOG.warn(
            "{}: the disk has {} MiB free{}",
            root,
            free >> 20,
            isLowNow
                ? "; below " + (shortBytes >> 20) + " MiB, this member is considered out of space"
                : "");
      }
      boolean isShortNow = free < shortBytes;
      if (isShort != isShortNow) {
        isShort = isShortNow;
        LOG.warn(
            "{}: {}",
            root,
            isShortNow ? "out of disk space; free up space" : "has enough disk space again");
      }
      if (isLowNow && free > 2 * shortBytes && !Files.exists(reserve)) {
        fill(reserve, limit(RESERVE_BYTES_MAX, RESERVE_PART));
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot determine the free space: {}", root, e.toString());
    }
  }

  private long fullest() throws IOException {
    long least = Long.MAX_VALUE;
    for (Disk disk : disks) {
      least = Math.min(least, disk.usableBytes());
    }
    return least;
  }

  private long limit(long bytesMax, int part) {
    return Math.min(bytesMax, totalBytes / part);
  }

  private long smallest() {
    long least = Long.MAX_VALUE;
    for (Disk disk : disks) {
      try {
        least = Math.min(least, disk.totalBytes());
      } catch (IOException e) {
        LOG.debug("{}: the size of a disk is not known", root, e);
      }
    }
    return least;
  }

  /** Writes real bytes: a sparse file reserves no space. */
  private static void fill(Path file, long bytes) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileChannel out =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      for (long written = 0; written < bytes; ) {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, bytes - written));
        written += out.write(buffer);
      }
      out.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(temporary);
      throw e;
    }
    Files.move(temporary, file);
  }
}
