package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.protocol.LockSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Campaigns in an election until it is stopped or the client closes: waits for the leadership, lets
 * its owner serve the term, and starts over. Any thread; never blocks.
 */
public final class Campaign implements OpenSessions.Open {
  private final LockContext context;
  private final LockSpec candidate;
  private final LeaseSource leases;
  private final Function<HeldKey, CompletableFuture<?>> term;
  private final Retry retry;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Ends the current wait, term or pause. */
  private volatile Runnable interruption = () -> {};

  private volatile boolean isStopped;

  /**
   * {@code term} begins a term without blocking. Its result completes when the next campaign may
   * begin.
   */
  public Campaign(
      LockContext context,
      LockSpec candidate,
      LeaseSource leases,
      Function<HeldKey, CompletableFuture<?>> term) {
    this.context = context;
    this.candidate = candidate;
    this.leases = leases;
    this.term = term;
    retry = new Retry(context.scheduler(), "the candidate for " + candidate.queue().name());
  }

  public void start() {
    context.leasing().sessions().add(this);
    next();
  }

  private void next() {
    if (isStopped()) {
      context.leasing().sessions().remove(this);
      ended.complete(null);
      return;
    }
    PendingLock pending =
        Acquisition.start(context, candidate, leases, WaitTimeout.endless(context.clock()));
    onStop(pending::stop);
    var unused =
        pending
            .future()
            .thenCompose(this::serve)
            .exceptionallyCompose(this::backOff)
            .thenRun(this::next);
  }

  private CompletableFuture<Void> serve(Optional<HeldKey> won) {
    if (won.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    retry.succeeded();
    return term.apply(won.get()).thenRun(() -> {});
  }

  private CompletableFuture<Void> backOff(Throwable failure) {
    CompletableFuture<Void> over = nextStop();
    retry.failed(failure, () -> over.complete(null));
    return over;
  }

  /** Completes after a time, or on a stop. */
  public CompletableFuture<Boolean> pause(long nanos) {
    return context.scheduler().within(nanos, nextStop());
  }

  private CompletableFuture<Void> nextStop() {
    CompletableFuture<Void> stop = new CompletableFuture<>();
    onStop(() -> stop.complete(null));
    return stop;
  }

  /** Sets what a stop does to the current wait or term. */
  public void onStop(Runnable action) {
    interruption = action;
    if (isStopped()) {
      action.run();
    }
  }

  public void stop() {
    isStopped = true;
    retry.close();
    interruption.run();
  }

  public boolean isStopped() {
    return isStopped || context.isClosed();
  }

  /** Completes when this is stopped, and neither waits nor leads. */
  public CompletableFuture<Void> ended() {
    return ended;
  }

  /** The lease of a term ends with the client by itself, after the work. */
  @Override
  public CompletableFuture<Void> end() {
    stop();
    return CompletableFuture.completedFuture(null);
  }
}
