package io.leasehold.bench.clients.wide;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Holds the input's size, what must be closed afterwards, and a total that the operation may add
 * to. Main thread only.
 */
final class Cell {
  static final String NAME = "wide-lock";

  private static final int BATCH = 50;

  private final int size;
  private final List<String> names = new ArrayList<>();
  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private long total;

  /** Is what is measured. */
  interface Operation {
    void run() throws Exception;
  }

  /** Takes a lock and releases it. Any thread. */
  interface Locker {
    void take(String name) throws Exception;
  }

  /** Takes a lock, and returns what releases it. */
  interface Holder {
    AutoCloseable hold(String name) throws Exception;
  }

  Cell(int size) {
    this.size = size;
    for (int i = 0; i < size; i++) {
      names.add(NAME + "-" + i);
    }
  }

  int size() {
    return size;
  }

  /** Returns as many different names as the size. */
  List<String> names() {
    return names;
  }

  void add(long count) {
    total += count;
  }

  long takeTotal() {
    long taken = total;
    total = 0;
    return taken;
  }

  @CanIgnoreReturnValue
  <T extends AutoCloseable> T own(T resource) {
    owned.push(resource);
    return resource;
  }

  /** Holds a lock or permit for each name until the cell closes. */
  void holdAll(Holder holder) throws Exception {
    for (String name : names) {
      own(holder.hold(name));
    }
  }

  /** As {@link #holdAll}, but sooner, for what does not belong to a thread. */
  void holdAllInParallel(Holder holder) throws Exception {
    Map<String, AutoCloseable> held = new ConcurrentHashMap<>();
    Operation release = atOnce(name -> held.getOrDefault(name, () -> {}).close(), names, BATCH);
    owned.push(release::run);
    atOnce(name -> held.put(name, holder.hold(name)), names, BATCH).run();
  }

  /** Prepares one of the features that all libraries for locks have; null for any other. */
  @Nullable Operation locks(String feature, Locker locker, Holder holder) throws Exception {
    return switch (feature) {
      case "lock" -> {
        holdAll(holder);
        yield () -> locker.take(NAME);
      }
      case "contended-lock" -> atOnce(locker, Collections.nCopies(size, NAME), size);
      case "locks-at-once" -> atOnce(locker, names, size);
      default -> null;
    };
  }

  private Operation atOnce(Locker locker, List<String> locks, int threadCount) {
    ExecutorService threads = Executors.newFixedThreadPool(threadCount);
    owned.push(threads::shutdown);
    List<Callable<Boolean>> calls = new ArrayList<>();
    for (String name : locks) {
      calls.add(
          () -> {
            locker.take(name);
            return true;
          });
    }
    return () -> awaitAll(threads.invokeAll(calls));
  }

  /** Waits for all calls, and then fails if any has failed. */
  static void awaitAll(List<? extends Future<?>> calls) throws InterruptedException {
    List<ExecutionException> failures = new ArrayList<>();
    for (Future<?> call : calls) {
      try {
        call.get();
      } catch (ExecutionException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          "%d of %d calls failed: %s"
              .formatted(failures.size(), calls.size(), failures.get(0).getMessage()));
    }
  }

  void close() throws Exception {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }
}
