package io.leasehold.raft.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the directory that native libraries are unpacked to. Hardened systems mount the temporary
 * directory noexec or read-only; the data directory is used then. Any thread.
 */
public final class NativeLibraries {
  /** Where Netty (epoll, BoringSSL) and JNA (the clock) unpack their libraries. */
  private static final List<String> PROPERTIES =
      List.of("io.grpc.netty.shaded.io.netty.native.workdir", "jna.tmpdir");

  /** RocksDB's own variable for the directory. */
  private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private NativeLibraries() {}

  /**
   * Makes Netty and JNA use the chosen directory, unless their properties are set. Call before
   * either is first used.
   *
   * @throws IOException if there is no usable directory; the message says what to do
   */
  public static void prepare(Path dataDirectory) throws IOException {
    Path chosen = directory(dataDirectory);
    if (!chosen.equals(temporary())) {
      PROPERTIES.forEach(name -> System.getProperties().putIfAbsent(name, chosen.toString()));
    }
  }

  /**
   * Returns a directory in which files can be created and executed.
   *
   * @param data a directory of the member, which need not exist yet; null if none is known
   */
  public static Path directory(@Nullable Path data) throws IOException {
    String given = System.getenv(VARIABLE);
    if (given != null && !given.isEmpty()) {
      if (!isUsable(Path.of(given))) {
        throw new IOException(
            VARIABLE
                + " "
                + given
                + ": not a writable directory, or mounted noexec; specify another");
      }
      return Path.of(given);
    }
    if (isUsable(temporary())) {
      return temporary();
    }
    Path existing = data == null ? null : data.toAbsolutePath();
    while (existing != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    if (existing != null && isUsable(existing)) {
      return existing;
    }
    throw new IOException(
        "cannot load native libraries: "
            + temporary()
            + (existing == null || existing.equals(temporary())
                ? " is"
                : " and " + existing + " are")
            + " mounted noexec or not writable; set "
            + VARIABLE
            + " to a directory in which this user may create and execute files");
  }

  private static Path temporary() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  /** On a noexec mount, no file counts as executable, whatever its mode. */
  private static boolean isUsable(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, ".leasehold-native", "");
      try {
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      return false;
    }
  }
}
