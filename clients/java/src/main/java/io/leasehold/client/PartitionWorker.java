package io.leasehold.client;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries once to acquire the lock of a partition, runs the consumer while it is held, and releases
 * it. Runs on a thread of its own; any thread may stop or query it.
 */
final class PartitionWorker implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWorker.class);

  /** From the request to hand over until the interrupt. */
  private static final long INTERRUPT_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long RESTART_NANOS = Duration.ofSeconds(1).toNanos();

  /** Keeps a stale cache or a refusal from causing a flood of attempts. */
  private static final long RETRY_NANOS = Duration.ofMillis(250).toNanos();

  private final Session session;
  private final KeptLease lease;
  private final String lock;
  private final int partition;
  private final PartitionConsumer consumer;
  private final RefusalLog refusals;
  private final CompletableFuture<HandOverRequest> stop = new CompletableFuture<>();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CompletableFuture<Void> returned = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile CompletableFuture<Void> mayRelease = CompletableFuture.completedFuture(null);
  private volatile @Nullable HeldKey held;

  /** Completes when the lock's key is gone. The next attempt of this lease uses the same key. */
  private CompletableFuture<Void> keyGone = CompletableFuture.completedFuture(null);

  PartitionWorker(
      Session session,
      KeptLease lease,
      String lock,
      int partition,
      PartitionConsumer consumer,
      RefusalLog refusals) {
    this.session = session;
    this.lease = lease;
    this.lock = lock;
    this.partition = partition;
    this.consumer = consumer;
    this.refusals = refusals;
    var unused = stop.thenRun(stopping::countDown);
  }

  @Override
  public void run() {
    try {
      QueueEntry entry = acquire();
      if (entry == null) {
        pause(RETRY_NANOS);
      } else {
        serve(HeldKey.track(session, entry));
      }
    } finally {
      boolean unused = returned.complete(null);
      var unusedEnd = keyGone.thenAccept(ended::complete);
    }
  }

  private @Nullable QueueEntry acquire() {
    try {
      QueueEntry entry =
          new QueueWaiter(session, lease, WaitQueue.of(lock), 0, left -> keyGone = left.done())
              .measured(WaitTimeout.uninterruptible(session.core().clock()), false);
      refusals.succeeded();
      return entry;
    } catch (LeaseholdException | InterruptedException e) {
      LOG.debug("{} cannot be acquired yet", lock, e);
      refusals.failed(e);
      return null;
    }
  }

  private void serve(HeldKey key) {
    ClientContext core = session.core();
    Runnable interrupt = Thread.currentThread()::interrupt;
    held = key;
    keyGone = key.released();
    var unusedRequest = key.handOver().thenAccept(stop::complete);
    var unusedStop =
        stop.thenAccept(
            request -> {
              boolean unused = key.handOver().complete(request);
              long atNanos = core.clock().nanoTime() + INTERRUPT_AFTER_NANOS;
              var unusedTimer = core.owner().executeAt(atNanos, interrupt);
            });
    Hold hold = Hold.of(key, key::release);
    while (!stop.isDone() && key.isHeld()) {
      consume(hold);
      pause(RESTART_NANOS);
    }
    boolean unused = returned.complete(null);
    Void unusedGate = mayRelease.join();
    boolean unusedRelease = key.release(false);
  }

  private void consume(Hold hold) {
    try {
      boolean unused =
          hold.runWhileHeld(
              () -> {
                consumer.consume(partition, hold);
                return true;
              });
    } catch (Exception | Error e) {
      boolean isInterrupt =
          e instanceof InterruptedException || e instanceof CallInterruptedException;
      if (e instanceof LeaseLostException || (isInterrupt && stop.isDone())) {
        LOG.debug("the consumer of {} was stopped", lock, e);
      } else {
        LOG.warn("the consumer of {} failed", lock, e);
      }
    }
  }

  private void pause(long nanos) {
    // The consumer may have preserved an interrupt, which its next run must not see.
    boolean unused = Thread.interrupted();
    try {
      boolean unusedStop = stopping.await(nanos, NANOSECONDS);
    } catch (InterruptedException e) {
      LOG.trace("{} is being handed over", lock);
    }
  }

  /** Asks the consumer to return, and releases the lock when it has. */
  void stop(HandOverRequest request) {
    boolean unused = stop.complete(request);
  }

  /** Postpones the release until a future has completed. */
  void releaseAfter(CompletableFuture<Void> gate) {
    mayRelease = gate;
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
}
