package io.leasehold.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.leasehold.cli.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds and kills a command's processes without a fork, for when its guard has failed. Any thread.
 *
 * @param marker a variable that only the command's processes have; empty if the command has a
 *     session of its own
 */
record CommandProcesses(Child first, String marker) {

  /** A process can start another one between a scan and its signal. */
  private static final int SCANS_MAX = 20;

  /** In /proc/PID/stat, the session follows the state, the parent and the process group. */
  private static final int SESSION_FIELD = 3;

  /** Kills them if the first process still runs. Afterwards, its ID may belong to a stranger. */
  void kill() {
    Optional<ProcessHandle> root = ProcessHandle.of(first.pid());
    if (root.isEmpty() || first.exit().isDone()) {
      return;
    }
    List<ProcessHandle> found = Stream.concat(root.stream(), root.get().descendants()).toList();
    Set<ProcessHandle> killed = new HashSet<>();
    for (int scan = 0; scan < SCANS_MAX && killed.addAll(found); scan++) {
      found.forEach(ProcessHandle::destroyForcibly);
      found = ProcessHandle.allProcesses().filter(this::belongsToCommand).toList();
    }
  }

  private boolean belongsToCommand(ProcessHandle process) {
    Path directory = Path.of("/proc", Long.toString(process.pid()));
    try {
      if (!marker.isEmpty()) {
        return Files.readString(directory.resolve("environ"), ISO_8859_1).contains(marker + "=1\0");
      }
      String stat = Files.readString(directory.resolve("stat"), ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
      return fields.length > SESSION_FIELD
          && fields[SESSION_FIELD].equals(Long.toString(first.pid()));
    } catch (IOException e) {
      // It has ended, belongs to another user, or the system has no /proc.
      return false;
    }
  }
}
