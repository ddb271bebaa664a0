package io.leasehold.jepsen.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures a member's allocated disk space and resident memory in MiB, rounded up. What cannot be
 * measured is 0.
 */
public record Footprint(long log, long data, long memory, long peakMemory) {
  static Footprint of(Path data, long pid) {
    String folders = folderSizes(data);
    String status = processStatus(pid);
    return new Footprint(
        folder(folders, data.resolve("raft/log")),
        folder(folders, data),
        mebibytes(status, "^VmRSS:\\s+(\\d+)"),
        mebibytes(status, "^VmHWM:\\s+(\\d+)"));
  }

  /**
   * Java does not report allocated blocks. du complains of files that vanish, but counts the rest.
   */
  private static String folderSizes(Path data) {
    ProcessBuilder du =
        new ProcessBuilder("du", "-k", data.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    try (var lines = du.start().getInputStream()) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String processStatus(long pid) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), "status"));
    } catch (IOException e) {
      // The process has ended, or this is not Linux.
      return "";
    }
  }

  private static long folder(String folders, Path folder) {
    return mebibytes(folders, "^(\\d+)\\s+" + Pattern.quote(folder.toString()) + "$");
  }

  private static long mebibytes(String text, String kibibytes) {
    Matcher found = Pattern.compile(kibibytes, Pattern.MULTILINE).matcher(text);
    return found.find() ? (Long.parseLong(found.group(1)) + 1023) / 1024 : 0;
  }
}
