package io.leasehold.jepsen.life;

import io.leasehold.harness.Disk;
import io.leasehold.jepsen.cluster.SyncedLength;
import io.leasehold.jepsen.cluster.Syncs;
import io.leasehold.jepsen.cluster.WalFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Drops what a member has written but not synced, as a power cut does. The preloaded library
 * records each file's length at its last sync. Changes of directories always survive.
 */
record UnsyncedData(Path data, Random random) implements Disk {

  @Override
  public void powerCut() {
    new Syncs(data).refuse();
  }

  /** Returns whether a directory's file system can record lengths. */
  static boolean isRecordedIn(Path directory) {
    try {
      SyncedLength.record(directory);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** Counts all files of a stopped member as synced, also those that the operator has copied. */
  static void flush(Path data) {
    try {
      for (Path file : files(data)) {
        SyncedLength.record(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Cuts each file of a stopped member somewhere behind its synced part, mostly right there. A
   * preallocated file keeps its size and loses sectors instead.
   */
  @Override
  public void powerOn() {
    new Syncs(data).heal();
    try {
      List<WalFile> wals = WalFile.in(data);
      for (Path file : files(data)) {
        long synced = SyncedLength.of(file);
        long unsynced = Files.size(file) - synced;
        WalFile wal = new WalFile(file);
        if (wals.contains(wal) && wal.isPreallocated()) {
          wal.tear(synced, random);
        } else if (unsynced > 0) {
          try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(synced + (random.nextInt(3) == 0 ? random.nextLong(unsynced) : 0));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> files(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
