package io.leasehold.client.internal.time;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads for how long the machine has been up, suspensions included, from a file such as Linux's
 * {@code /proc/uptime}. Any thread.
 */
final class Uptime {
  /** The file is missing or malformed. */
  static final long UNKNOWN = -1;

  /** Linux truncates the uptime to hundredths of a second. */
  static final long STEP_NANOS = 10_000_000L;

  private static final int DECIMALS = 2;
  private static final int BYTES_MAX = 64;

  /** Stays open: opening it takes longer than reading it. */
  private final @Nullable RandomAccessFile file;

  private final byte[] buffer = new byte[BYTES_MAX];

  private Uptime(@Nullable RandomAccessFile file) {
    this.file = file;
  }

  static Uptime of(Path path) {
    try {
      return new Uptime(new RandomAccessFile(path.toFile(), "r"));
    } catch (IOException | SecurityException e) {
      return new Uptime(null);
    }
  }

  /** Returns nanoseconds, rounded down to a step, or {@link #UNKNOWN}. */
  synchronized long nanos() {
    if (file == null) {
      return UNKNOWN;
    }
    try {
      file.seek(0);
      return parsed(file.read(buffer));
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  /** Reads the first word of the buffer, such as {@code 435.03}. */
  private long parsed(int length) {
    long steps = 0;
    int decimals = -1;
    for (int i = 0; i < length && buffer[i] != ' '; i++) {
      if (buffer[i] == '.' && decimals < 0) {
        decimals = 0;
      } else if (buffer[i] >= '0' && buffer[i] <= '9') {
        steps = steps * 10 + buffer[i] - '0';
        decimals += decimals < 0 ? 0 : 1;
      } else {
        return UNKNOWN;
      }
    }
    return decimals == DECIMALS ? steps * STEP_NANOS : UNKNOWN;
  }
}
