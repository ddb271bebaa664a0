package io.leasehold.bench.measure;

import java.util.Map;

/**
 * Holds the CPU time that members, the load generator and other programs used during a benchmark.
 *
 * @param generatorSeconds of this process
 * @param serverSeconds of each server; empty when they are not known
 * @param compilerSeconds the part of all servers' time that their JIT compilers took
 * @param foreignShare share of all processors used by unrelated processes, from 0 to 1; NaN when
 *     servers ended meanwhile
 */
public record CpuUse(
    double generatorSeconds,
    Map<String, Double> serverSeconds,
    double compilerSeconds,
    double foreignShare) {

  public double serversSeconds() {
    return serverSeconds.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
