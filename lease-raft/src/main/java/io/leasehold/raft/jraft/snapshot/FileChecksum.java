package io.leasehold.raft.jraft.snapshot;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/** Computes the per-file checksum stored in a snapshot's file list. Not thread-safe. */
public final class FileChecksum {
  private static final int BUFFER_BYTES = 1 << 16;

  private final CRC32C crc = new CRC32C();

  /** Treats a missing file as empty, so the loss of the state's empty WAL is no damage. */
  public static String of(Path file) throws IOException {
    FileChecksum checksum = new FileChecksum();
    if (Files.exists(file)) {
      checksum.add(file);
    }
    return checksum.value();
  }

  /** Adds the content of a file. */
  void add(Path file) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        crc.update(buffer, 0, read);
      }
    }
  }

  void add(ByteString bytes) {
    for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
      crc.update(part);
    }
  }

  /** Returns the checksum of what was added. */
  String value() {
    return String.format(Locale.ROOT, "%08x", crc.getValue());
  }
}
