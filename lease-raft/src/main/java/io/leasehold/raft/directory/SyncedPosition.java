package io.leasehold.raft.directory;

import io.leasehold.raft.Exceptions;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the last entry that the Raft log has synced, in a file beside the log. A log that ends
 * before this entry has lost writes (rule S9).
 *
 * <p>The file is overwritten after the log's sync, and is not synced itself. So it is exact after
 * the process has died, and may be too low or missing after a power cut, but is never too high. One
 * thread writes at a time; any thread reads.
 */
public final class SyncedPosition implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SyncedPosition.class);

  /** The term and the index, which a checksum follows. */
  private static final int POSITION_BYTES = 2 * Long.BYTES;

  private final Path path;
  private final ByteBuffer content = ByteBuffer.allocate(POSITION_BYTES + Integer.BYTES);
  private volatile LogPosition position;
  private @Nullable FileChannel file;
  private boolean hasWarned;

  SyncedPosition(Path path) {
    this.path = path;
    this.position = read();
  }

  private LogPosition read() {
    try (DataInputStream in = new DataInputStream(Files.newInputStream(path))) {
      in.readFully(content.array());
    } catch (IOException e) {
      return LogPosition.NONE; // the file was never written, or a power cut has lost it
    }
    return content.getInt(POSITION_BYTES) == checksum()
        ? new LogPosition(content.getLong(0), content.getLong(Long.BYTES))
        : LogPosition.NONE;
  }

  public LogPosition get() {
    return position;
  }

  /** Records an entry after its sync. A later entry that the log has lost stays on record. */
  public void advance(LogPosition synced) {
    try {
      if (position.isBefore(synced)) {
        write(synced);
      }
    } catch (IOException e) {
      if (!hasWarned) {
        LOG.warn("{}: cannot be written: {}", path, Exceptions.message(e));
      }
      hasWarned = true;
    }
  }

  /**
   * Lowers the position durably, before Raft drops entries that conflict with the leader's. A later
   * entry that the log has lost stays on record.
   *
   * @param last the last entry that the log has now
   * @param kept the last entry that the log will keep
   */
  public void retreat(LogPosition last, LogPosition kept) throws IOException {
    if (!last.isBefore(position)) {
      write(kept);
      file().force(false);
    }
  }

  private void write(LogPosition next) throws IOException {
    position = next;
    content.clear().putLong(next.term()).putLong(next.index());
    content.putInt(checksum()).flip();
    while (content.hasRemaining()) {
      file().write(content, content.position());
    }
  }

  private FileChannel file() throws IOException {
    if (file == null || !file.isOpen()) {
      file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
    return file;
  }

  private int checksum() {
    CRC32C crc = new CRC32C();
    crc.update(content.array(), 0, POSITION_BYTES);
    return (int) crc.getValue();
  }

  /** Closes the file until the next write. */
  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot be closed: {}", path, Exceptions.message(e));
    }
  }
}
