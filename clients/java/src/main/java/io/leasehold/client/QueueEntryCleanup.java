package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a queue entry, retrying until the removal is confirmed or the key has ended with its
 * lease. Any thread.
 */
final class QueueEntryCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(QueueEntryCleanup.class);
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  /** Longer than a normal response time, but an acceptable delay for a caller. */
  private static final long BRIEF_NANOS = Duration.ofMillis(250).toNanos();

  private final ClientContext core;
  private final KeptLease lease;
  private final Supplier<CompletableFuture<Boolean>> leave;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final CompletableFuture<Void> tried = new CompletableFuture<>();

  /** Completes with {@link #done}; until then it holds the latest refusal, if there was one. */
  private final CompletableFuture<Void> verdict = new CompletableFuture<>();

  private volatile boolean hasFoundNothing;

  private QueueEntryCleanup(
      ClientContext core, KeptLease lease, Supplier<CompletableFuture<Boolean>> leave) {
    this.core = core;
    this.lease = lease;
    this.leave = leave;
  }

  /**
   * Starts the cleanup.
   *
   * @param leave makes one attempt; its result, on any thread, is whether the entry existed
   */
  static QueueEntryCleanup start(
      Session session, KeptLease lease, Supplier<CompletableFuture<Boolean>> leave) {
    QueueEntryCleanup cleanup = new QueueEntryCleanup(session.core(), lease, leave);
    CompletableFuture<LossReason> lost = session.whenLost(lease);
    // A lost lease needs no response, and an unresponsive cluster sends none.
    var unused = lost.thenRun(cleanup::end);
    var unusedEnd = cleanup.done.whenComplete((end, failure) -> lost.cancel(false));
    cleanup.attempt();
    return cleanup;
  }

  private void attempt() {
    if (lease.state() == LeaseState.LOST) {
      // The key ends with the lease, and the session never uses it again.
      end();
      return;
    }
    var unused =
        leave
            .get()
            .whenComplete(
                (wasThere, failure) -> {
                  if (failure == null) {
                    hasFoundNothing = !wasThere;
                    end();
                    return;
                  }
                  LOG.debug("cannot remove a queue entry yet", failure);
                  if (!done.isDone()) {
                    if (failure.getCause() instanceof RefusedException refusal) {
                      verdict.obtrudeException(refusal);
                    }
                    var unusedRetry =
                        core.owner()
                            .executeAt(core.clock().nanoTime() + RETRY_NANOS, this::attempt);
                  }
                  boolean unusedTried = tried.complete(null);
                });
  }

  private void end() {
    boolean unused = done.complete(null);
    verdict.obtrudeValue(null);
    boolean unusedTried = tried.complete(null);
  }

  /**
   * Returns whether the removal is confirmed within a timeout, or already if there is no wait.
   *
   * @throws RefusedException while the cluster refuses it, which may last as long as the lease
   */
  boolean isDoneWithin(WaitTimeout timeout, boolean isToWait) throws InterruptedException {
    return done.isDone() || ((isToWait || verdict.isDone()) && timeout.isMetBy(verdict));
  }

  /** Waits only for the first attempt, and no longer than the lease lives. */
  QueueEntryCleanup awaitFirst() {
    Void unused = tried.join();
    return this;
  }

  /**
   * Waits briefly for the first attempt. If the cluster responds, no later caller sees the entry.
   */
  QueueEntryCleanup awaitBriefly() {
    awaitBriefly(tried);
    return this;
  }

  static void awaitBriefly(CompletableFuture<Void> removal) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      Void unused = removal.get(BRIEF_NANOS, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      LOG.debug("removing a queue entry in the background");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether the cluster reported that the entry no longer existed. */
  boolean hasFoundNothing() {
    return hasFoundNothing;
  }

  /** Completes when the removal is confirmed, or at the latest when the lease is lost. */
  CompletableFuture<Void> done() {
    return done;
  }
}
