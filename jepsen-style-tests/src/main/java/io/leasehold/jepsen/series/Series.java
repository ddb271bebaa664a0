package io.leasehold.jepsen.series;

import io.leasehold.harness.Directories;
import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.client.RunClock;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Executes runs, prints a line for each, and keeps the directories of those that are not OK.
 * Thread-safe.
 */
public final class Series {
  private final Path directory;
  private final PrintStream out;

  // Guarded by this.
  private final Map<String, Verdicts> failures = new TreeMap<>();
  private int begun;

  public Series(Path directory, PrintStream out) {
    this.directory = directory;
    this.out = out;
  }

  /**
   * Executes runs, some at a time.
   *
   * @param goesOn receives the number of runs begun, and returns whether another begins
   * @param trials receives the same number
   */
  public void run(int jobs, IntPredicate goesOn, IntFunction<Trial> trials) {
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    Runnable job =
        () ->
            Stream.generate(() -> next(goesOn, trials))
                .takeWhile(Optional::isPresent)
                .forEach(trial -> run(trial.orElseThrow()));
    try {
      IntStream.range(0, jobs)
          .mapToObj(i -> CompletableFuture.runAsync(job, threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    } finally {
      threads.shutdownNow();
    }
  }

  private synchronized Optional<Trial> next(IntPredicate goesOn, IntFunction<Trial> trials) {
    return goesOn.test(begun) ? Optional.of(trials.apply(begun++)) : Optional.empty();
  }

  /** Executes one run, and returns its verdicts; empty if it came to none. */
  public Optional<Verdicts> run(Trial trial) {
    Path own = directory.resolve(trial.name());
    RunClock clock = new RunClock();
    try {
      Verdicts verdicts = trial.execute(own);
      synchronized (this) {
        out.printf("%s: %s in %.0f s%n", trial.name(), verdicts.ruling(), clock.nowNanos() / 1e9);
        if (verdicts.ruling() == Ruling.OK) {
          Directories.delete(own);
        } else {
          failures.put(trial.name(), verdicts);
          trial.explain(own, verdicts);
        }
      }
      return Optional.of(verdicts);
    } catch (HarnessException | IOException e) {
      out.println(trial.name() + " did not come to a verdict: " + e.getMessage());
      synchronized (this) {
        failures.put(trial.name(), new Verdicts(List.of(), Map.of(), List.of(e.toString())));
      }
      return Optional.empty();
    }
  }

  /** Returns the verdicts of the runs that were not OK, by their names. */
  public synchronized Map<String, Verdicts> failures() {
    return new TreeMap<>(failures);
  }

  /** Returns how many runs there were, and which were not OK. */
  public synchronized String summary() {
    return "%d runs, %d not OK%s"
        .formatted(begun, failures.size(), failures.isEmpty() ? "" : ": " + failures.keySet());
  }
}
