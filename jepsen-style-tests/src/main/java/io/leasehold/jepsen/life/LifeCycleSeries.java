package io.leasehold.jepsen.life;

import io.leasehold.harness.Directories;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.history.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Runs life-cycle runs with consecutive seeds, several at a time if asked. It prints a line for
 * each, and the steps and violations of one that is not OK, whose directory it keeps.
 */
public final class LifeCycleSeries {
  /** A shared JVM is replaced after so many runs, so that nothing piles up in it. */
  private static final int RUNS_OF_A_JVM = 20;

  private static final int PROOF_LINES_MAX = 4;

  private final LifeCyclePlan plan;
  private final Path directory;
  private final PrintStream out;

  // Guarded by this.
  private final Map<String, Integer> steps = new TreeMap<>();
  private final Map<Long, List<Verdict>> failures = new TreeMap<>();
  private int begun;

  public LifeCycleSeries(LifeCyclePlan plan, Path directory, PrintStream out) {
    this.plan = plan;
    this.directory = directory;
    this.out = out;
  }

  /**
   * Runs seeds from the first on.
   *
   * @param jobs how many at a time
   * @param goesOn receives the number of runs begun, and returns whether another begins
   */
  public void run(long firstSeed, int jobs, IntPredicate goesOn) {
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    try {
      IntStream.rangeClosed(1, jobs)
          .mapToObj(job -> CompletableFuture.runAsync(() -> work(job, firstSeed, goesOn), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    } finally {
      threads.shutdownNow();
    }
    if (failures().isEmpty()) {
      Directories.delete(directory);
    }
  }

  private void work(int job, long firstSeed, IntPredicate goesOn) {
    try (Launcher launcher =
        new Launcher(plan.usesProcesses(), plan.classesFirst(), directory.resolve("job-" + job))) {
      for (int runs = 1; true; runs++) {
        long seed;
        synchronized (this) {
          if (!goesOn.test(begun)) {
            return;
          }
          seed = firstSeed + begun++;
        }
        if (!run(seed, launcher) || runs % RUNS_OF_A_JVM == 0) {
          launcher.endJvms();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean run(long seed, Launcher launcher) throws IOException {
    Path own = directory.resolve("seed-" + seed);
    RunClock clock = new RunClock();
    Files.writeString(launcher.sharedLog(), "");
    LifeCycleRun run = new LifeCycleRun(plan, seed, own, launcher);
    List<Verdict> failed =
        run.execute().stream()
            .filter(one -> one.ruling() != Ruling.OK && one.ruling() != Ruling.NOT_APPLICABLE)
            .toList();
    synchronized (this) {
      run.taken().forEach(step -> steps.merge(step, 1, Integer::sum));
      out.printf(
          "seed %d: %s in %d s: %s%n",
          seed,
          failed.isEmpty() ? "OK" : "FAILED",
          TimeUnit.NANOSECONDS.toSeconds(clock.nowNanos()),
          String.join(" ", run.taken()));
      if (failed.isEmpty()) {
        Directories.delete(own);
      } else {
        failures.put(seed, failed);
        Files.copy(launcher.sharedLog(), own.resolve(launcher.sharedLog().getFileName()));
        report(seed, own, failed);
      }
    }
    return failed.isEmpty();
  }

  private void report(long seed, Path own, List<Verdict> failed) throws IOException {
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

  /** Returns the verdicts that are not OK, by seed. */
  public synchronized Map<Long, List<Verdict>> failures() {
    return new TreeMap<>(failures);
  }

  /** Returns how many runs and steps of each kind there were, and which seeds failed. */
  public synchronized String summary() {
    return "%d runs, %d not OK%s\nsteps: %s"
        .formatted(
            begun, failures.size(), failures.isEmpty() ? "" : ": " + failures.keySet(), steps);
  }
}
