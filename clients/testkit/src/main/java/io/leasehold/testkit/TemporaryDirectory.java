package io.leasehold.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.file.PathUtils;

/** Creates a temporary directory, and deletes it with its contents on close. */
record TemporaryDirectory(Path path) implements AutoCloseable {
  static TemporaryDirectory create() {
    String prefix = "leasehold-testkit-" + ProcessHandle.current().pid() + "-";
    try {
      return new TemporaryDirectory(Files.createTempDirectory(prefix));
    } catch (IOException e) {
      throw new ClusterException("no directory for the members' data: " + e, e);
    }
  }

  @Override
  public void close() {
    try {
      PathUtils.delete(path);
    } catch (IOException e) {
      throw new ClusterException("the members' data could not be deleted: " + e, e);
    }
  }
}
