package io.leasehold.client.internal.grpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads a password from a file in UTF-8, without one trailing line break. Any thread. */
public record PasswordFile(Path path) implements Supplier<String> {
  @Override
  public String get() {
    try {
      return Files.readString(path).replaceFirst("\\r?\\n\\z", "");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path + ": " + e, e);
    }
  }
}
