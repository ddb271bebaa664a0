package io.leasehold.jepsen.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Tears the unsynced end of a write-ahead log file in a stopped member's Raft log. */
public record WalFile(Path path) {
  private static final int SECTOR_BYTES = 512;
  private static final int PAGE_BYTES = 4096;

  /** Returns the files in a data directory. */
  public static List<WalFile> in(Path data) throws IOException {
    Path folder = data.resolve("raft/log");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .sorted()
          .map(WalFile::new)
          .toList();
    }
  }

  /** Returns the length without the zeros at the end. */
  public long writtenLength() throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  public boolean isPreallocated() throws IOException {
    return Files.exists(path.resolveSibling("PREALLOCATED"))
        && Files.size(path) - writtenLength() > PAGE_BYTES;
  }

  /**
   * Zeroes about half of the sectors or pages after the synced length, and returns their number.
   */
  public int tear(long synced, Random random) throws IOException {
    int unit = random.nextBoolean() ? SECTOR_BYTES : PAGE_BYTES;
    long written = writtenLength();
    int lost = 0;
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long from = synced;
      while (from < written) {
        long to = Math.min(written, (from / unit + 1) * unit);
        if (random.nextBoolean()) {
          file.seek(from);
          file.write(new byte[(int) (to - from)]);
          lost++;
        }
        from = to;
      }
    }
    return lost;
  }
}
