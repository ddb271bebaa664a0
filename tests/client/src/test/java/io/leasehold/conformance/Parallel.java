package io.leasehold.conformance;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Runs a scenario for all clients at once, since most of its time is waiting. */
final class Parallel {
  private Parallel() {}

  /** Waits for all items, and reports each that has failed. */
  static <T> void each(List<T> items, ThrowingConsumer<T> scenario) {
    List<CompletableFuture<Void>> runs =
        items.stream()
            .map(item -> CompletableFuture.runAsync(() -> run(item, scenario), Parallel::start))
            .toList();
    assertAll(runs.stream().map(run -> run::join));
  }

  private static <T> void run(T item, ThrowingConsumer<T> scenario) {
    try {
      scenario.accept(item);
    } catch (Throwable e) {
      throw new AssertionError(item + ": " + e.getMessage(), e);
    }
  }

  private static void start(Runnable task) {
    new Thread(task).start();
  }
}
