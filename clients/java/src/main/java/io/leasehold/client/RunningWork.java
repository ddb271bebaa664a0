package io.leasehold.client;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the work running under a session, so that the session's locks are released only after it
 * ends. Any thread.
 */
final class RunningWork {
  private final Set<Work> all = ConcurrentHashMap.newKeySet();

  private record Work(CompletableFuture<Void> end, Thread worker) {}

  /** Registers a thread's work; completing the result ends it. */
  CompletableFuture<Void> begin(Thread worker) {
    Work work = new Work(new CompletableFuture<>(), worker);
    all.add(work);
    var unused = work.end.thenRun(() -> all.remove(work));
    return work.end;
  }

  /** Counts the work of a thread as ended: that thread waits itself until all work has ended. */
  void leaveOut(Thread worker) {
    for (Work work : all) {
      if (work.worker.equals(worker)) {
        boolean unused = work.end.complete(null);
      }
    }
  }

  /** Completes when all current work has ended, except the calling thread's. */
  CompletableFuture<Void> whenIdle() {
    Thread caller = Thread.currentThread();
    return CompletableFuture.allOf(
        all.stream()
            .filter(work -> !work.worker.equals(caller))
            .map(Work::end)
            .toArray(CompletableFuture<?>[]::new));
  }
}
