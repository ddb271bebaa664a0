package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.ShutdownLimit;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Campaign;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.Stop;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work whenever this process leads an election, until it is closed; see {@link
 * LeaseClient#lead}. Each term runs on a new daemon thread. Any thread may call these methods.
 */
public final class Leadership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final long PAUSE_MIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long SHUTDOWN_POLL_MILLIS = 250;

  private final LockContext context;
  private final String name;
  private final Duration ttl;
  private final HeldTask<?> work;
  private final Campaign campaign;
  private final ShutdownLimit shutdownLimit;

  /** Completes on a thread that callbacks may block. */
  private final CompletableFuture<Void> ended;

  private volatile Term next;

  /** Null unless the work runs. */
  private volatile @Nullable Term current;

  private long pauseNanos = PAUSE_MIN_NANOS;

  /**
   * Holds the thread of one term. Each is created before any work has run on the creating thread,
   * so it inherits the class loader and thread-local values of the caller of {@code lead}.
   */
  private final class Term {
    final CompletableFuture<HeldKey> key = new CompletableFuture<>();

    /** Completes with the pause before the next campaign, in nanoseconds. */
    final CompletableFuture<Long> resigned = new CompletableFuture<>();

    final Thread thread =
        context.executors().threads().adopt(new Thread(this::run, "leasehold-lead-" + name));

    private void run() {
      next = new Term();
      resigned.complete(serve(this));
    }
  }

  private Leadership(LockContext context, String name, LeadOptions options, HeldTask<?> work) {
    this.context = context;
    this.name = name;
    this.ttl = options.ttl;
    this.work = Objects.requireNonNull(work);
    String value =
        Objects.requireNonNullElse(
            options.value,
            context.identity().name().isEmpty()
                ? context.identity().describeProcess()
                : context.identity().name());
    LockSpec candidate = options.priority.candidate(name, Bytes.of(value));
    campaign =
        new Campaign(context, candidate, LeaseSource.own(context.leasing(), ttl), this::begin);
    ended = CallFutures.on(context.executors().waiting(), campaign.ended());
    shutdownLimit = new ShutdownLimit(context.clock(), options.shutdownWaitOrDefault());
    next = new Term();
  }

  static Leadership start(LockContext context, String name, LeadOptions options, HeldTask<?> work) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("an election needs a name");
    } else if (context.isClosed()) {
      throw new UnavailableException("the client is closed", null);
    }
    Leadership leadership = new Leadership(context, name, options, work);
    leadership.campaign.start();
    return leadership;
  }

  private CompletableFuture<Boolean> begin(HeldKey key) {
    Term term = next;
    term.key.complete(key);
    campaign.onStop(() -> key.stops().request(Stop.LEADERSHIP_CLOSED));
    try {
      term.thread.start();
    } catch (OutOfMemoryError e) {
      // The system has no thread left, so another candidate must lead.
      key.releaseInBackground();
      next = new Term();
      throw e;
    }
    return term.resigned.thenCompose(campaign::pause);
  }

  /** Runs the work and resigns. Returns the pause before the next campaign, in nanoseconds. */
  private long serve(Term term) {
    HeldKey key = term.key.join();
    long begunNanos = context.clock().nanoTime();
    CompletableFuture<Void> workEnded = new CompletableFuture<>();
    var unused =
        key.stops()
            .signal()
            .thenCompose(any -> context.scheduler().within(WaitTimeout.nanos(ttl), workEnded))
            .thenAccept(this::warnUnless);
    unused = key.handOvers().request().thenRun(() -> key.stops().request(Stop.HAND_OVER));

    current = term;
    Throwable failure = runWork(key);
    current = null;
    workEnded.complete(null);
    boolean wasTold = !key.stops().isUndisturbed();
    key.release(false);

    if (context.clock().nanoTime() - begunNanos >= PAUSE_MAX_NANOS) {
      pauseNanos = PAUSE_MIN_NANOS;
    }
    if (wasTold) {
      LOG.info(
          "the work of leader {} has stopped: {}",
          name,
          failure == null ? "it resigned" : failure.getMessage(),
          GuardedWork.ownFailure(failure));
      return 0;
    }
    LOG.warn(
        "the work of leader {} has {}; this candidate has resigned, and campaigns again in {} s",
        name,
        failure == null ? "returned" : "failed",
        Duration.ofNanos(pauseNanos).toSeconds(),
        failure);
    long pause = pauseNanos;
    pauseNanos = Math.min(2 * pause, PAUSE_MAX_NANOS);
    return pause;
  }

  /** Returns what the work has thrown; null if it has returned. */
  private @Nullable Throwable runWork(HeldKey key) {
    Hold hold =
        Hold.of(
            key,
            isToWarn -> {
              // After the request, the work may end and release the key at any moment.
              boolean wasHeld = key.isHeld();
              key.stops().request(Stop.RESIGNED);
              return wasHeld;
            });
    try {
      hold.guard(
          GuardedWork.Kind.OWNS_HOLD,
          held -> {
            work.run(held);
            return true;
          });
      return null;
    } catch (Exception | Error e) {
      return e;
    }
  }

  private void warnUnless(boolean hasWorkEnded) {
    if (!hasWorkEnded) {
      LOG.warn(
          "the work of leader {} was told to stop, but still runs; it may have swallowed its InterruptedException."
              + " It blocks the other candidates until it ends, or runs beside another leader if its lease is lost",
          name);
    }
  }

  /** Returns whether this candidate leads, and its work has not been told to stop. */
  public boolean isLeader() {
    Term term = current;
    return term != null && term.key.join().stops().isUndisturbed();
  }

  /**
   * Waits until this or its client is closed, and the work has ended. While the JVM shuts down, the
   * wait for the work is limited by {@link LeadOptions#shutdownWait}.
   */
  public void await() throws InterruptedException {
    while (!ended.isDone()) {
      try {
        ended.get(SHUTDOWN_POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException | ExecutionException e) {
        if (campaign.isStopped() && shutdownLimit.isReached()) {
          LOG.warn(
              "the JVM shuts down, but the work of leader {} still runs; another candidate leads within one TTL of the exit",
              name);
          return;
        }
      }
    }
  }

  /** Returns a future that completes when this or its client is closed, and the work has ended. */
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /**
   * Interrupts the work, waits until it has ended, and resigns. If the work itself calls this, or
   * the caller is interrupted while it waits, the rest happens in the background. Never fails.
   *
   * <p>While the JVM shuts down, the wait is limited by {@link LeadOptions#shutdownWait}. The
   * candidate never resigns while its work runs.
   */
  @Override
  public void close() {
    campaign.stop();
    Term term = current;
    if (term != null && term.thread.equals(Thread.currentThread())) {
      return;
    }
    boolean wasInterrupted = Thread.interrupted();
    try {
      await();
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
