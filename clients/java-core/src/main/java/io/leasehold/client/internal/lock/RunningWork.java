package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Tracks the work under a key or a lease, which ends only after that work. Any thread. */
public final class RunningWork {
  /** Unlike a hash table's, its iterator takes no longer after it has been large. */
  @GuardedBy("this")
  private final Set<Work> all = new LinkedHashSet<>();

  private record Work(CompletableFuture<Void> end, Predicate<Thread> isWorker) {
    boolean isOfAnotherThread() {
      return !isWorker.test(Thread.currentThread());
    }
  }

  /** Registers work until a future completes. */
  public synchronized void add(CompletableFuture<Void> end, Predicate<Thread> isWorker) {
    Work work = new Work(end, isWorker);
    all.add(work);
    var unused = end.thenRun(() -> remove(work));
  }

  private synchronized void remove(Work work) {
    all.remove(work);
  }

  private synchronized List<Work> list() {
    return List.copyOf(all);
  }

  synchronized boolean isEmpty() {
    return all.isEmpty();
  }

  /** Completes when all current work has ended. */
  CompletableFuture<Void> whenEnded() {
    return CompletableFuture.allOf(
        list().stream().map(Work::end).toArray(CompletableFuture<?>[]::new));
  }

  /** Returns whether no other thread works. */
  synchronized boolean isIdle() {
    return all.isEmpty() || all.stream().noneMatch(Work::isOfAnotherThread);
  }

  /** Completes when all current work has ended, except the calling thread's. */
  public CompletableFuture<Void> whenIdle() {
    return CompletableFuture.allOf(
        list().stream()
            .filter(Work::isOfAnotherThread)
            .map(Work::end)
            .toArray(CompletableFuture<?>[]::new));
  }
}
