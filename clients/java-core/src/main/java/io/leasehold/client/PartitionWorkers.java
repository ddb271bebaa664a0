package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.internal.CallbackThreads;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.lock.OwnedLease;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs at most one {@link PartitionWorker} for each partition, and paces the partitions whose lock
 * could not be acquired. One thread starts workers; any thread queries.
 */
final class PartitionWorkers {
  /** Keeps a refusal from causing a flood of attempts. */
  private static final int RETRIES_AT_ONCE = 16;

  private final LockContext context;
  private final String name;
  private final PartitionConsumer consumer;
  private final Runnable changed;
  private final Retry retry;
  private final CallbackThreads starter;
  private final Map<Integer, PartitionWorker> workers = new ConcurrentHashMap<>();

  /** The partitions that wait for their retry, the next one first. */
  @GuardedBy("this")
  private final Set<Integer> postponed = new LinkedHashSet<>();

  /** The partitions whose last attempt has failed. */
  @GuardedBy("this")
  private final Set<Integer> failed = new HashSet<>();

  /** {@code changed} runs when a partition may be started again. */
  PartitionWorkers(LockContext context, String name, PartitionConsumer consumer, Runnable changed) {
    this.context = context;
    this.name = name;
    this.consumer = consumer;
    this.changed = changed;
    retry = new Retry(context.scheduler(), "the partitions of " + name);
    starter = CallbackThreads.single("leasehold-" + name + "-start", context.executors().threads());
  }

  /** Starts a partition, unless it has a worker or waits for its retry. */
  void start(OwnedLease lease, int number) {
    if (workers.containsKey(number) || isPostponed(number)) {
      return;
    }
    PartitionWorker worker = new PartitionWorker(context, lease, name, number, consumer);
    workers.put(number, worker);
    var unused =
        worker
            .start(starter)
            .handle(
                (isStarted, failure) -> {
                  if (failure == null && isStarted) {
                    started(number);
                  } else if (!lease.isLost()) {
                    postpone(number, failure);
                  }
                  return true;
                })
            .runAfterBoth(
                worker.ended(),
                () -> {
                  workers.remove(number);
                  changed.run();
                });
  }

  private synchronized boolean isPostponed(int number) {
    return postponed.contains(number);
  }

  private synchronized void postpone(int number, @Nullable Throwable failure) {
    failed.add(number);
    if (postponed.isEmpty()) {
      retry.later(this::resumeSome);
    }
    postponed.add(number);
    if (failure != null) {
      retry.warn(failure);
    }
  }

  private synchronized void resumeSome() {
    resume(RETRIES_AT_ONCE);
    if (!postponed.isEmpty()) {
      retry.later(this::resumeSome);
    }
  }

  private synchronized void started(int number) {
    if (failed.remove(number)) {
      // The cause may be gone for all.
      resume(RETRIES_AT_ONCE);
    }
    if (failed.isEmpty()) {
      retry.succeeded();
    }
  }

  @GuardedBy("this")
  private void resume(int count) {
    postponed.stream().limit(count).toList().forEach(postponed::remove);
    changed.run();
  }

  /** Forgets the failures of a partition that is for another instance. */
  synchronized void forget(int number) {
    failed.remove(number);
    postponed.remove(number);
  }

  Optional<PartitionWorker> of(int number) {
    return Optional.ofNullable(workers.get(number));
  }

  List<PartitionWorker> all() {
    return List.copyOf(workers.values());
  }

  List<Integer> held() {
    return workers.entrySet().stream()
        .filter(entry -> entry.getValue().isHeld())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  void close() {
    retry.close();
    starter.close();
  }
}
