package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.sim.VirtualTime;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Runs a leader that locks orders, and a worker that locks the same orders, on real threads.
 * Virtual time advances only while they are blocked.
 */
final class SimulatedService {
  private static final Duration TTL = Duration.ofSeconds(3);

  final AtomicInteger leaderSteps = new AtomicInteger();
  private final SimulatedUser user;
  private final VirtualTime time;
  private final Random random;
  private final ThreadGroup threads = new ThreadGroup("service");
  private final Thread worker = new Thread(threads, this::serve);
  private volatile boolean isClosed;

  SimulatedService(SimulatedUser user, VirtualTime time, long seed) {
    this.user = user;
    this.time = time;
    random = new Random(seed);
    worker.setDaemon(true);
    worker.setUncaughtExceptionHandler((thread, failure) -> require(false, failure.toString()));
    worker.start();
  }

  private void serve() {
    Leadership leadership =
        Leadership.start(user.context, "g/leader", LeadOptions.defaults().ttl(TTL), this::lead);
    try (leadership) {
      while (!isClosed) {
        processOrder(new CompletableFuture<>());
      }
    } catch (InterruptedException | ExecutionException e) {
      require(false, "a stop ends only its own work");
    }
  }

  /** Relies on the interrupt alone. */
  private void lead(Hold term) throws ExecutionException {
    CompletableFuture<Void> stop = track("g/leader", term);
    try {
      while (true) {
        processOrder(stop);
        leaderSteps.incrementAndGet();
      }
    } catch (InterruptedException e) {
      require(!term.held().stops().isUndisturbed(), "an inner stop ends no leader");
    }
  }

  private void processOrder(CompletableFuture<?> outerStop)
      throws InterruptedException, ExecutionException {
    String name = "g/order-" + random.nextInt(3);
    try {
      new LockedCall(user.context, name, LockOptions.defaults().ttl(TTL))
          .<Boolean, ExecutionException>run(
              hold -> step(CompletableFuture.anyOf(outerStop, track(name, hold))));
    } catch (LeaseLostException | RefusedException | InterruptedException e) {
      // The order is skipped.
    }
    step(outerStop);
  }

  private CompletableFuture<Void> track(String name, Hold hold) {
    time.execute(
        () -> user.uses.add(new SimulatedUser.Use(WaitQueue.of(name), hold, time.nanoTime())));
    return hold.atRisk();
  }

  private boolean step(CompletableFuture<?> stop) throws InterruptedException, ExecutionException {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    time.after(
        Duration.ofMillis(random.nextInt(200, 3000)).toNanos(),
        () -> {
          require(end.isDone() || !stop.isDone(), "no step outlasts a stop");
          end.complete(true);
        });
    try {
      return end.get();
    } finally {
      end.complete(false);
    }
  }

  /** Fails on the thread of the simulation. */
  private void require(boolean isMet, String rule) {
    time.execute(() -> assertThat(isMet).as(rule).isTrue());
  }

  @SuppressWarnings("ThreadPriorityCheck")
  void awaitBlocked() {
    Thread[] all = new Thread[16];
    while (!Stream.of(all).limit(threads.enumerate(all)).allMatch(SimulatedService::isBlocked)) {
      Thread.yield();
    }
  }

  /** A thread's state still shows a wait after its wake-up, but its future already knows better. */
  private static boolean isBlocked(Thread thread) {
    return !thread.isInterrupted()
        && thread.getState() != Thread.State.RUNNABLE
        && LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker future
        && !future.isReleasable();
  }

  void close() {
    isClosed = true;
  }

  boolean hasEnded() {
    return threads.activeCount() == 0;
  }
}
