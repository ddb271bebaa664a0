package io.leasehold.raft.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Lists the ways in which a file is lost, wholly or in part. */
public enum FileLoss {
  DELETED,
  EMPTIED,
  HALVED,
  SECOND_HALF_ZEROED;

  /** Damages a file. Preallocated zeros do not count as a part of it. */
  public void hit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int written = bytes.length;
    while (written > 0 && bytes[written - 1] == 0) {
      written--;
    }
    byte[] half = Arrays.copyOf(bytes, written / 2);
    switch (this) {
      case DELETED -> Files.delete(file);
      case EMPTIED -> Files.write(file, new byte[0]);
      case HALVED -> Files.write(file, half);
      case SECOND_HALF_ZEROED -> Files.write(file, Arrays.copyOf(half, bytes.length));
    }
  }

  /** Damages all that {@code find -name '*.log'} finds. */
  public void hitLogFiles(Path directory) throws IOException {
    for (Path file : find(directory, ".log")) {
      hit(file);
    }
  }

  /** Returns the files below a directory whose names have a suffix, in order. */
  public static List<Path> find(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
          .sorted()
          .toList();
    }
  }
}
