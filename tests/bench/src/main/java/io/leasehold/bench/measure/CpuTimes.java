package io.leasehold.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Samples the CPU time of the generator, of each server, and of the whole machine.
 *
 * @param generatorSeconds of this process
 * @param serverPids the servers' processes, by name
 * @param serverSeconds by name; a server that does not run has 0
 * @param compilerSeconds of the threads of the servers' JIT compilers that are running now
 * @param busySeconds of all processors of the machine, used by any process
 * @param totalSeconds of all processors, used or not
 */
public record CpuTimes(
    double generatorSeconds,
    Map<String, Long> serverPids,
    Map<String, Double> serverSeconds,
    double compilerSeconds,
    double busySeconds,
    double totalSeconds) {
  /** Is part of the name of each JIT compiler thread, which the kernel shortens. */
  static final String COMPILER_THREAD = " CompilerThre";

  /** The kernel's tick unit in these files is the same on every platform that Java supports. */
  private static final double TICKS_IN_SECOND = 100;

  private static final Path PROC = Path.of("/proc");
  private static final int USER_TICKS = 11;
  private static final int CHILDREN_USER_TICKS = 13;
  private static final int IDLE = 3;
  private static final int IO_WAIT = 4;
  private static final int STEAL = 7;

  /** Reads them now. */
  public static CpuTimes now(Map<String, Long> serverPids) {
    Map<String, Double> servers = new LinkedHashMap<>();
    serverPids.forEach((name, pid) -> servers.put(name, ofProcess(pid)));
    double idle = 0;
    double total = 0;
    String[] ticks = machineLine().strip().split("\\s+", -1);
    // The last two fields (guest time) are included in the first two.
    for (int i = 0; i <= STEAL; i++) {
      double seconds = Long.parseLong(ticks[i + 1]) / TICKS_IN_SECOND;
      total += seconds;
      idle += i == IDLE || i == IO_WAIT ? seconds : 0;
    }
    return new CpuTimes(
        ofProcess(ProcessHandle.current().pid()),
        serverPids,
        servers,
        serverPids.values().stream().mapToDouble(CpuTimes::ofCompilers).sum(),
        total - idle,
        total);
  }

  private static String machineLine() {
    try {
      return Files.readString(PROC.resolve("stat")).lines().findFirst().orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the CPU time of this process's children that have ended, with their descendants. */
  public static double ofEndedChildren() {
    return seconds(ProcessInfo.read(ProcessHandle.current().pid(), "stat"), CHILDREN_USER_TICKS);
  }

  static double ofProcess(long pid) {
    return seconds(ProcessInfo.read(pid, "stat"), USER_TICKS);
  }

  private static double ofCompilers(long pid) {
    return ProcessInfo.threads(pid).stream()
        .map(thread -> ProcessInfo.read(pid, thread + "/stat"))
        .filter(line -> line.contains(COMPILER_THREAD))
        .mapToDouble(line -> seconds(line, USER_TICKS))
        .sum();
  }

  /** Adds a field with user time and the next one, which has the system time. */
  private static double seconds(String line, int userField) {
    if (line.isEmpty()) {
      return 0;
    }
    // The program's name, in brackets, may itself hold blanks and brackets.
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1]))
        / TICKS_IN_SECOND;
  }

  /** Returns what was spent since an earlier moment. */
  public CpuUse since(CpuTimes before) {
    Map<String, Double> servers = new LinkedHashMap<>();
    serverSeconds.forEach(
        (name, seconds) ->
            servers.put(name, Math.max(0, seconds - before.serverSeconds.getOrDefault(name, 0.0))));
    double generator = generatorSeconds - before.generatorSeconds;
    double known = generator + servers.values().stream().mapToDouble(Double::doubleValue).sum();
    double total = totalSeconds - before.totalSeconds;
    double foreign = busySeconds - before.busySeconds - known;
    // An exited process's CPU time is unknown and would be attributed to unrelated processes.
    boolean isKnown = serverPids.equals(before.serverPids);
    double share = total <= 0 ? 0 : Math.max(0, foreign / total);
    return new CpuUse(
        generator,
        servers,
        Math.max(0, compilerSeconds - before.compilerSeconds),
        isKnown ? share : Double.NaN);
  }
}
