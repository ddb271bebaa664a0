package io.leasehold.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library, and deletes the file that it was unpacked to.
 *
 * <p>The loader leaves the file for the JVM to delete when it exits, so each JVM that is killed
 * leaves 17 MB behind. Here the file is deleted as soon as it is loaded: the system keeps what is
 * mapped until the process ends.
 */
public final class RocksDbLoader {
  /**
   * RocksDB's own variable for the directory to unpack the library to, for systems that cannot
   * execute code elsewhere.
   */
  private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private RocksDbLoader() {}

  /**
   * Loads the library unless it is loaded. Any thread.
   *
   * @throws IOException if it cannot be unpacked
   * @throws UnsatisfiedLinkError if the system does not load it, as from a directory mounted noexec
   */
  public static synchronized void load() throws IOException {
    String given = System.getenv(DIRECTORY_VARIABLE);
    Path unpacked =
        given == null || given.isEmpty()
            ? Files.createTempDirectory("leasehold-native")
            : Files.createTempDirectory(Path.of(given), "leasehold-native");
    try {
      NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
    } finally {
      delete(unpacked);
    }
    // Nothing is left for it to unpack.
    RocksDB.loadLibrary();
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(directory);
    } catch (IOException e) {
      // This system cannot delete a file in use; the loader has asked the JVM to delete it later.
    }
  }
}
