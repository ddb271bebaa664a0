package io.leasehold.bench.measure;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Reads a process's Java version from its JDK directory. */
public final class JavaVersion {
  private static final String FIELD = "JAVA_VERSION";

  private JavaVersion() {}

  /** Returns a version such as {@code 25.0.1}; empty if the process is not a running JVM. */
  public static String of(long pid) {
    try {
      Path program = Path.of("/proc", Long.toString(pid), "exe").toRealPath();
      // Its program is bin/java of the JDK.
      Path file = program.resolveSibling("../release");
      Properties release = new Properties();
      try (Reader reader = Files.newBufferedReader(file)) {
        release.load(reader);
      }
      return release.getProperty(FIELD, "").replace("\"", "");
    } catch (IOException e) {
      return "";
    }
  }
}
