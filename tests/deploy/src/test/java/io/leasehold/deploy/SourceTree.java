package io.leasehold.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Locates files in this repository. */
final class SourceTree {
  static final Path ROOT = Path.of(System.getProperty("leasehold.root")).toAbsolutePath();

  private SourceTree() {}

  static Path path(String name) {
    return ROOT.resolve(name);
  }

  static String text(String name) {
    try {
      return Files.readString(path(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
