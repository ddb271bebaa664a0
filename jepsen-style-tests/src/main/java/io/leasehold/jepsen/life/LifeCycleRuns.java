package io.leasehold.jepsen.life;

import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.series.Trial;
import io.leasehold.jepsen.trace.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Supplies life-cycle runs to a series. Runs that follow each other share a launcher. Thread-safe.
 */
public final class LifeCycleRuns implements AutoCloseable {
  /** A shared JVM is replaced about once in so many runs, so that nothing piles up in it. */
  private static final int RUNS_OF_A_JVM = 20;

  private static final int PROOF_LINES_MAX = 4;

  private final LifeCyclePlan plan;
  private final PrintStream out;
  private final Queue<Launcher> idle = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> steps = new ConcurrentHashMap<>();

  public LifeCycleRuns(LifeCyclePlan plan, PrintStream out) {
    this.plan = plan;
    this.out = out;
  }

  public Trial of(long seed) {
    return new Trial() {
      @Override
      public String name() {
        return "seed-" + seed;
      }

      @Override
      public Verdicts execute(Path directory) throws IOException {
        return run(seed, directory);
      }

      @Override
      public void explain(Path directory, Verdicts verdicts) throws IOException {
        report(seed, directory, verdicts);
      }
    };
  }

  private Verdicts run(long seed, Path directory) throws IOException {
    Launcher launcher = idle.poll();
    if (launcher == null) {
      launcher =
          new Launcher(
              plan.usesProcesses(),
              plan.classesFirst(),
              directory.resolveSibling("launcher-" + seed));
    }
    boolean isOk = false;
    try {
      Files.writeString(launcher.sharedLog(), "");
      LifeCycleRun run = new LifeCycleRun(plan, seed, directory, launcher);
      Verdicts verdicts = new Verdicts(run.execute(), Map.of(), List.of());
      run.taken().forEach(step -> steps.merge(step, 1, Integer::sum));
      Files.copy(launcher.sharedLog(), directory.resolve(launcher.sharedLog().getFileName()));
      isOk = verdicts.ruling() == Ruling.OK;
      return verdicts;
    } finally {
      if (!isOk || seed % RUNS_OF_A_JVM == 0) {
        launcher.endJvms();
      }
      idle.add(launcher);
    }
  }

  private void report(long seed, Path own, Verdicts verdicts) throws IOException {
    List<Verdict> failed =
        verdicts.each().stream()
            .filter(one -> one.ruling() != Ruling.OK && one.ruling() != Ruling.NOT_APPLICABLE)
            .toList();
    Files.writeString(own.resolve("verdict.json"), Json.writeIndented(failed));
    out.print(Files.readString(own.resolve("steps.txt")).indent(4));
    for (Verdict verdict : failed) {
      out.print(
          "%s %s: %s".formatted(verdict.property(), verdict.ruling(), verdict.reason()).indent(2));
      verdict.violations().stream()
          .limit(1)
          .flatMap(violation -> violation.proof().stream().limit(PROOF_LINES_MAX))
          .forEach(entry -> out.printf("    %.300s%n", Json.write(entry)));
    }
    out.println("  logs and data: " + own + "\n  again: " + plan.command(seed));
  }

  /** Returns how many steps of each kind were taken. */
  public Map<String, Integer> steps() {
    return new TreeMap<>(steps);
  }

  @Override
  public void close() {
    idle.forEach(Launcher::close);
  }
}
