package io.leasehold.client;

import io.leasehold.api.partition.PartitionMap;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.OwnedLease;
import io.leasehold.client.internal.lock.Stop;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries once to acquire the lock of a partition, runs the consumer on a thread of its own while the
 * lock is held, and releases it. Any thread may stop or query it.
 */
final class PartitionWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWorker.class);

  /** From the request to hand over until the interrupt, and from a loss until the warning. */
  private static final long STOP_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration RESTART = Duration.ofSeconds(1);

  private final LockContext context;
  private final OwnedLease lease;
  private final String name;
  private final String lock;
  private final int partition;
  private final PartitionConsumer consumer;
  private final CompletableFuture<HandOverRequest> stop = new CompletableFuture<>();
  private final CompletableFuture<Void> returned = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile CompletableFuture<Void> mayRelease = CompletableFuture.completedFuture(null);
  private volatile @Nullable HeldKey held;
  private volatile boolean isConsuming;

  PartitionWorker(
      LockContext context,
      OwnedLease lease,
      String name,
      int partition,
      PartitionConsumer consumer) {
    this.context = context;
    this.lease = lease;
    this.name = name;
    this.lock = name + "/" + PartitionMap.LOCKS + partition;
    this.partition = partition;
    this.consumer = consumer;
  }

  /**
   * Returns whether the consumer was started.
   *
   * @param starter starts threads, which takes too long for the thread of the network
   */
  CompletableFuture<Boolean> start(Executor starter) {
    LockSpec spec = context.identity().lockSpec(WaitQueue.of(lock), 0);
    return Acquisition.start(
            context, spec, LeaseSource.only(lease), WaitTimeout.of(context.clock(), Duration.ZERO))
        .future()
        .thenApplyAsync(
            key -> {
              key.ifPresent(this::startThread);
              return key.isPresent();
            },
            starter)
        .whenComplete(
            (isStarted, failure) -> {
              if (failure != null || !isStarted) {
                finish();
              }
            });
  }

  private void startThread(HeldKey key) {
    held = key;
    key.writes().excludePartitions(name);
    Thread thread =
        key.context()
            .executors()
            .threads()
            .adopt(new Thread(() -> serve(key), "leasehold-" + lock));
    var unusedRequest = key.handOvers().request().thenAccept(stop::complete);
    var unusedStop =
        stop.thenAccept(
            request -> {
              key.handOvers().askLocally(request);
              unlessReturnedSoon(() -> key.stops().interrupt(Stop.HAND_OVER));
            });
    var unusedLoss = key.ended().thenRun(() -> unlessReturnedSoon(() -> warnIfConsuming(thread)));
    thread.start();
  }

  private void unlessReturnedSoon(Runnable action) {
    var unused =
        context
            .scheduler()
            .within(STOP_NANOS, returned)
            .thenAccept(
                hasReturned -> {
                  if (!hasReturned) {
                    action.run();
                  }
                });
  }

  private void warnIfConsuming(Thread thread) {
    if (isConsuming) {
      LOG.warn(
          "thread {} still runs its consumer, although {} is no longer held. This instance does not"
              + " serve that partition until the consumer has returned",
          thread.getName(),
          lock);
    }
  }

  private void serve(HeldKey key) {
    Hold hold = Hold.of(key, key::release);

    while (!stop.isDone() && key.isHeld()) {
      consume(hold);
      if (!key.isLost()) {
        Waits.await(stop, RESTART);
      }
      // The consumer may have preserved an interrupt, which its next run must not see.
      Thread.interrupted();
    }
    finish();
  }

  private void finish() {
    returned.complete(null);
    HeldKey key = held;
    if (key == null) {
      ended.complete(null);
    } else {
      var unused =
          mayRelease
              .thenRun(key::releaseInBackground)
              .runAfterBoth(key.released(), () -> ended.complete(null));
    }
  }

  private void consume(Hold hold) {
    try {
      hold.runWhileHeld(
          own -> {
            isConsuming = true;
            try {
              if (!stop.isDone()) {
                consumer.consume(partition, own);
              }
            } finally {
              isConsuming = false;
            }
            return true;
          });
    } catch (Exception | Error e) {
      if (GuardedWork.ownFailure(e) == null) {
        LOG.debug("the consumer of {} was stopped", lock, e);
      } else {
        LOG.warn("the consumer of {} failed", lock, e);
      }
    }
  }

  /** Asks the consumer to return, and releases the lock when it has. */
  void stop(HandOverRequest request) {
    stop.complete(request);
  }

  /** Postpones the release until a future has completed. */
  void releaseAfter(CompletableFuture<Void> earlier) {
    mayRelease = earlier;
  }

  boolean isHeld() {
    HeldKey key = held;
    return key != null && key.isHeld();
  }

  /** Completes when the consumer has returned for the last time. */
  CompletableFuture<Void> returned() {
    return returned;
  }

  /** Completes when the lock's key is gone too, or its lease is lost. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  boolean hasLostLease() {
    return lease.isLost();
  }
}
