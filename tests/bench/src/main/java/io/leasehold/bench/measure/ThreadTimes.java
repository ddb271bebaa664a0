package io.leasehold.bench.measure;

import java.util.HashMap;
import java.util.Map;

/**
 * Samples the CPU time of a process in nanoseconds, without its JIT compiler. Short measurements
 * need this, because the ticks of {@link CpuTimes} are 10 ms long.
 *
 * @param nanosByThread of the threads that are running now
 * @param coarseSeconds of all threads, including those that have ended
 */
public record ThreadTimes(long pid, Map<String, Long> nanosByThread, double coarseSeconds) {
  /** User time and system time are each rounded down to a tick. */
  private static final double COARSE_ERROR_SECONDS = 0.02;

  /** Reads them now. */
  public static ThreadTimes of(long pid) {
    Map<String, Long> nanos = new HashMap<>();
    double coarse = CpuTimes.ofProcess(pid);
    for (String thread : ProcessInfo.threads(pid)) {
      String times = ProcessInfo.read(pid, thread + "/schedstat");
      long threadNanos = times.isEmpty() ? 0 : Long.parseLong(times.split(" ", -1)[0]);
      if (ProcessInfo.read(pid, thread + "/comm").contains(CpuTimes.COMPILER_THREAD)) {
        coarse -= threadNanos / 1e9;
      } else {
        nanos.put(thread, threadNanos);
      }
    }
    return new ThreadTimes(pid, nanos, coarse);
  }

  /** Returns the CPU time since this sample. Only the coarse figure has threads that ended. */
  public double secondsSince() {
    ThreadTimes now = of(pid);
    long nanos =
        now.nanosByThread.entrySet().stream()
            .mapToLong(
                thread ->
                    Math.max(
                        0, thread.getValue() - nanosByThread.getOrDefault(thread.getKey(), 0L)))
            .sum();
    return Math.max(nanos / 1e9, now.coarseSeconds - coarseSeconds - COARSE_ERROR_SECONDS);
  }
}
