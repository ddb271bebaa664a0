package io.leasehold.raft.storage.db;

import io.leasehold.raft.directory.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
  private static boolean isLoaded;

  private RocksDbLoader() {}

  /** As {@link #load(Path)}, where no data directory is known. */
  public static void load() throws IOException {
    load(null);
  }

  /**
   * Loads the library unless it is loaded. Any thread.
   *
   * @param data where it is unpacked if the temporary directory is of no use
   * @throws IOException if it cannot be unpacked
   * @throws UnsatisfiedLinkError if the system does not load it
   */
  public static synchronized void load(@Nullable Path data) throws IOException {
    if (isLoaded) {
      return;
    }
    Path unpacked = Files.createTempDirectory(NativeLibraries.directory(data), "leasehold-native");
    try {
      NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
    } finally {
      delete(unpacked);
    }
    // Nothing is left for it to unpack.
    RocksDB.loadLibrary();
    isLoaded = true;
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
