package io.leasehold.bench.measure;

import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the memory use and Java version of other processes. */
public final class ProcessInfo {
  private static final Pattern HEAP_BYTES = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
  private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s+(\\d+)");
  private static final Pattern RESIDENT_PEAK_KIB = Pattern.compile("VmHWM:\\s+(\\d+)");
  private static final Pattern JAVA_VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(.*)\"");

  private ProcessInfo() {}

  /** Returns the live bytes after a full garbage collection; NaN if the process is not a JVM. */
  public static double liveHeapBytes(long pid) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      String histogram = HostPrograms.run(jcmd, Long.toString(pid), "GC.class_histogram");
      return Double.parseDouble(find(HEAP_BYTES, histogram, "NaN"));
    } catch (HarnessException e) {
      return Double.NaN;
    }
  }

  /** Returns the resident set size in bytes; 0 if the process is not running. */
  public static long residentBytes(long pid) {
    return 1024 * Long.parseLong(find(RESIDENT_KIB, read(pid, "status"), "0"));
  }

  /** Returns the largest resident set size so far; 0 if the process is not running. */
  public static long residentPeakBytes(long pid) {
    return 1024 * Long.parseLong(find(RESIDENT_PEAK_KIB, read(pid, "status"), "0"));
  }

  /** Returns a version such as {@code 25.0.1}; empty if the process is not a running JVM. */
  public static String javaVersion(long pid) {
    Optional<String> command = ProcessHandle.of(pid).flatMap(process -> process.info().command());
    if (command.isEmpty()) {
      return "";
    }
    try {
      // The program is bin/java of the JDK.
      Path program = Path.of(command.get()).toRealPath();
      return find(JAVA_VERSION, Files.readString(program.resolveSibling("../release")), "");
    } catch (IOException e) {
      return "";
    }
  }

  /** Returns the folders of a process's threads, for {@link #read}; none if it has ended. */
  static List<String> threads(long pid) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      return threads.map(thread -> "task/" + thread.getFileName()).toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  /** Returns one of the kernel's files about a process; empty if the process has ended. */
  static String read(long pid, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), file));
    } catch (IOException e) {
      return "";
    }
  }

  private static String find(Pattern pattern, String text, String otherwise) {
    Matcher matcher = pattern.matcher(text);
    return matcher.find() ? matcher.group(1) : otherwise;
  }
}
