package io.leasehold.jepsen.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;

/** Accesses the file attribute in which the {@link Shim} records how much of a file is synced. */
public final class SyncedLength {
  private static final String ATTRIBUTE = "synced";

  private SyncedLength() {}

  /** Counts the whole file as synced. */
  public static void record(Path file) throws IOException {
    Files.setAttribute(file, "user:" + ATTRIBUTE, oneLong().putLong(0, Files.size(file)));
  }

  /** Returns 0 if no sync was recorded. */
  public static long of(Path file) throws IOException {
    UserDefinedFileAttributeView attributes =
        Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
    ByteBuffer length = oneLong();
    if (attributes.list().contains(ATTRIBUTE)) {
      attributes.read(ATTRIBUTE, length);
    }
    return length.getLong(0);
  }

  private static ByteBuffer oneLong() {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
  }
}
