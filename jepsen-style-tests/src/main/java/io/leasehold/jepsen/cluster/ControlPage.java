package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Shares a memory page with the native fault injectors: the harness writes commands and reads
 * counters. Thread-safe.
 */
final class ControlPage implements AutoCloseable {
  private static final int BYTES = 4096;

  /** Where a number stands. */
  enum Field {
    // Fields of the preloaded library, in the order of its source.
    WALL_OFFSET_SECONDS(0),
    WALL_READS_MOVED(1),
    SYNCS_HINDERED(2),
    SUSPENDED_NANOS(3),
    READS_HELD_BACK(4),

    // The wire, in the order of its source.
    FRAME_DELAY_MICROS(0),
    FRAME_JITTER_MICROS(1),
    FRAMES_DELAYED(2);

    private final int place;

    Field(int place) {
      this.place = place;
    }

    private long offset() {
      return (long) place * Long.BYTES;
    }
  }

  private final Path file;
  private final FileChannel channel;

  private ControlPage(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Makes a page of zeros: nothing is hindered. */
  static ControlPage make(Path file) {
    try {
      FileChannel channel =
          FileChannel.open(
              file,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      channel.write(ByteBuffer.allocate(BYTES));
      return new ControlPage(file, channel);
    } catch (IOException e) {
      throw new HarnessException("cannot make " + file + ": " + e.getMessage(), e);
    }
  }

  Path file() {
    return file;
  }

  void set(Field field, long value) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    bytes.putLong(0, value);
    try {
      channel.write(bytes, field.offset());
    } catch (IOException e) {
      throw new HarnessException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  long get(Field field) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    try {
      channel.read(bytes, field.offset());
    } catch (IOException e) {
      throw new HarnessException("cannot read " + file + ": " + e.getMessage(), e);
    }
    return bytes.getLong(0);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new HarnessException("cannot close " + file + ": " + e.getMessage(), e);
    }
  }
}
