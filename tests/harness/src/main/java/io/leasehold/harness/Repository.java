package io.leasehold.harness;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Locates this source checkout and its build output, for tests and tools. */
public final class Repository {
  private static final String MARK = "deploy/scripts/jdk.sh";

  private Repository() {}

  /**
   * Returns the root from the property {@code leasehold.root}, or else by searching parent
   * directories.
   */
  public static Path root() {
    String told = System.getProperty("leasehold.root");
    if (told != null) {
      return Path.of(told).toAbsolutePath().normalize();
    }
    for (@Nullable Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve(MARK))) {
        return at;
      }
    }
    throw new HarnessException(
        "no Leasehold in " + Path.of("").toAbsolutePath() + " or above; run it in the repository");
  }

  /**
   * Returns the files below a directory, without build output and hidden files. Those may vanish
   * during the search or be unreadable, such as the data of a running local cluster.
   */
  public static List<Path> sourceFiles(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "[!.]*")) {
      for (Path entry : entries) {
        if (!Files.isDirectory(entry)) {
          files.add(entry);
        } else if (!entry.endsWith("target") && !entry.endsWith("node_modules")) {
          files.addAll(sourceFiles(entry));
        }
      }
    }
    return files;
  }
}
