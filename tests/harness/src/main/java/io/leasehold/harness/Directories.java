package io.leasehold.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.commons.io.file.PathUtils;

/** Copies and deletes directory trees, for callers that cannot throw a checked exception. */
public final class Directories {
  private Directories() {}

  /** Copies a directory to a path that does not exist yet. */
  public static void copy(Path from, Path to) {
    try {
      PathUtils.copyDirectory(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a directory, if it exists. Follows no symbolic link. */
  public static void delete(Path directory) {
    try {
      PathUtils.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
