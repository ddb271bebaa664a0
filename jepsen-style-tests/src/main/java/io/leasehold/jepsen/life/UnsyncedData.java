package io.leasehold.jepsen.life;

import io.leasehold.harness.Disk;
import io.leasehold.jepsen.cluster.Syncs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Drops what a member has written but not synced, as a power cut does. The preloaded library
 * records each file's length at its last sync. Changes of directories always survive.
 */
record UnsyncedData(Path data, Random random) implements Disk {
  private static final String SYNCED = "synced";

  @Override
  public void powerCut() {
    new Syncs(data).refuse();
  }

  /** Returns whether a directory's file system can record lengths. */
  static boolean isRecordedIn(Path directory) {
    try {
      record(directory);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** Counts all files of a stopped member as synced, also those that the operator has copied. */
  static void flush(Path data) {
    try {
      for (Path file : files(data)) {
        record(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Cuts each file of a stopped member somewhere behind its synced part, mostly right there. */
  @Override
  public void powerOn() {
    new Syncs(data).heal();
    try {
      for (Path file : files(data)) {
        long synced = syncedLength(file);
        long unsynced = Files.size(file) - synced;
        if (unsynced > 0) {
          try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(synced + (random.nextInt(3) == 0 ? random.nextLong(unsynced) : 0));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void record(Path file) throws IOException {
    Files.setAttribute(file, "user:" + SYNCED, oneLong().putLong(0, Files.size(file)));
  }

  private static long syncedLength(Path file) throws IOException {
    UserDefinedFileAttributeView attributes =
        Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
    ByteBuffer length = oneLong();
    if (attributes.list().contains(SYNCED)) {
      attributes.read(SYNCED, length);
    }
    return length.getLong(0);
  }

  private static ByteBuffer oneLong() {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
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
