package io.leasehold.harness;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides a file system on a loop device. The mount source's name contains the run's PID, so
 * mounts left by finished runs can be found. Thread-safe.
 */
public final class LoopDisk implements Disk, AutoCloseable {
  private static final String BALLAST = "ballast";
  private static final int CHUNK = 1 << 20;
  private static final Path MOUNTS = Path.of("/proc/mounts");

  private final Path image;
  private final Path directory;
  private boolean isMounted;

  private LoopDisk(Path image, Path directory) {
    this.image = image;
    this.directory = directory;
  }

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public static @Nullable String reasonMissing() {
    String reason = reasonUnmountable();
    return reason != null || HostPrograms.works("xfs_io", "-V")
        ? reason
        : "disks of their own for members need xfs_io (Debian package xfsprogs)";
  }

  /** As {@link #reasonMissing}, for a disk whose power is never cut. */
  public static @Nullable String reasonUnmountable() {
    if (!HostPrograms.works("sh", "-c", "[ \"$(id -u)\" = 0 ] && losetup -f")) {
      return "disks of their own for members need root and loop devices";
    }
    if (!HostPrograms.works("mkfs.ext4", "-V")) {
      return "disks of their own for members need mkfs.ext4 (Debian package e2fsprogs)";
    }
    return null;
  }

  public static LoopDisk make(Path home, String member, int mebibytes, String... mkfsOptions) {
    String name = member + ".lj" + RunTag.currentPid();
    LoopDisk disk = new LoopDisk(home.resolve(name + ".img"), home.resolve(name + ".disk"));
    try {
      Files.createDirectories(disk.directory);
      try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
        file.setLength((long) mebibytes << 20);
      }
    } catch (IOException e) {
      throw new HarnessException("cannot make " + disk.image + ": " + e.getMessage(), e);
    }
    List<String> mkfs = new ArrayList<>(List.of("mkfs.ext4", "-q", "-F"));
    mkfs.addAll(List.of(mkfsOptions));
    mkfs.add(disk.image.toString());
    HostPrograms.run(mkfs.toArray(String[]::new));
    disk.mount();
    return disk;
  }

  public Path directory() {
    return directory;
  }

  private synchronized void mount() {
    HostPrograms.run("mount", "-o", "loop", image.toString(), directory.toString());
    isMounted = true;
  }

  public synchronized void fill() {
    Path ballast = directory.resolve(BALLAST);
    long toTake = bytesFree();
    byte[] chunk = new byte[CHUNK];
    try (var out = Files.newOutputStream(ballast)) {
      for (long taken = 0; taken < toTake; taken += chunk.length) {
        out.write(chunk, 0, (int) Math.min(chunk.length, toTake - taken));
      }
    } catch (IOException e) {
      // Another writer used the remaining space: the disk is full, as intended.
    }
  }

  /** Keeps a power cut from unmounting the disk while a reader has its folders open. */
  public synchronized <T> T whileMounted(Supplier<T> reader) {
    return reader.get();
  }

  public long bytesFree() {
    return directory.toFile().getUsableSpace();
  }

  public synchronized void release() {
    try {
      Files.deleteIfExists(directory.resolve(BALLAST));
    } catch (IOException e) {
      throw new HarnessException("cannot delete the ballast of " + image, e);
    }
  }

  @Override
  public synchronized void powerCut() {
    HostPrograms.run("xfs_io", "-x", "-c", "shutdown", directory.toString());
  }

  @Override
  public synchronized void powerOn() {
    HostPrograms.run("umount", directory.toString());
    isMounted = false;
    mount();
  }

  @Override
  public synchronized void close() {
    if (isMounted) {
      HostPrograms.run("umount", directory.toString());
      isMounted = false;
    }
  }

  /** Unmounts the disks left by finished runs; keeps their files. */
  public static void removeLeftovers() {
    // Only root can unmount them.
    if (!Files.exists(MOUNTS) || !"root".equals(System.getProperty("user.name"))) {
      return;
    }
    try {
      for (String line : Files.readAllLines(MOUNTS)) {
        String[] words = line.split(" ", 3);
        var owner = java.util.regex.Pattern.compile("\\.lj(\\d+)\\.disk$").matcher(words[1]);
        if (owner.find() && RunTag.isGone(Long.parseLong(owner.group(1)))) {
          System.out.println("Left over from an earlier run: " + words[1] + ", unmounted");
          HostPrograms.run("umount", words[1]);
        }
      }
    } catch (IOException e) {
      throw new HarnessException("cannot read " + MOUNTS, e);
    }
  }
}
