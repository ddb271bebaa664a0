package io.leasehold.cli.process;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the arguments, variables and descriptors with which leasectl was called, as {@link
 * RawText}. The script caller.sh records what a shell loses. Without /proc, Java's own view counts.
 */
public final class Caller {
  private static final String ENVIRONMENT = "_LEASECTL_ENVIRONMENT_";
  private static final String DESCRIPTORS = "_LEASECTL_DESCRIPTORS";

  private Caller() {}

  /**
   * Returns the arguments of the main method as they were before Java decoded them by the locale.
   */
  public static List<String> arguments(String[] decoded) {
    if (String.join("", decoded).chars().allMatch(c -> c < 0x80)) {
      return List.of(decoded);
    }
    List<String> line = read("/proc/self/cmdline");
    return line.size() > decoded.length
        ? line.subList(line.size() - decoded.length, line.size())
        : List.of(decoded);
  }

  /** Returns the caller's variables. */
  public static Map<String, String> environment() {
    if (System.getenv(DESCRIPTORS) == null) {
      return ownEnvironment();
    }
    StringBuilder encoded = new StringBuilder();
    for (int part = 0; System.getenv(ENVIRONMENT + part) != null; part++) {
      encoded.append(System.getenv(ENVIRONMENT + part));
    }
    return variables(entries(Base64.getDecoder().decode(encoded.toString())));
  }

  /** Returns the variables of this process, which a child inherits. */
  static Map<String, String> ownEnvironment() {
    List<String> entries = read("/proc/self/environ");
    return entries.isEmpty() ? System.getenv() : variables(entries);
  }

  /** Returns the caller's open descriptors beyond the three standard ones. */
  static List<Integer> descriptors() {
    return System.getenv()
        .getOrDefault(DESCRIPTORS, "")
        .lines()
        .map(Integer::valueOf)
        .filter(number -> number > 2)
        .toList();
  }

  private static Map<String, String> variables(List<String> entries) {
    Map<String, String> variables = new HashMap<>();
    for (String entry : entries) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return variables;
  }

  private static List<String> read(String file) {
    try (InputStream in = new FileInputStream(file)) {
      return entries(in.readAllBytes());
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Splits entries that each end with NUL. */
  private static List<String> entries(byte[] bytes) {
    List<String> parts = List.of(RawText.of(bytes).split("\0", -1));
    return parts.subList(0, parts.size() - 1);
  }
}
