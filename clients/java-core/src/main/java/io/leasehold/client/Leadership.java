package io.leasehold.client;

import io.leasehold.client.internal.FailureLog;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work whenever this process leads an election, until it is closed; see {@link
 * LeaseClient#lead}. The work has a daemon thread of its own. Any thread may call these methods.
 */
public final class Leadership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final long PAUSE_MIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(10).toNanos();

  private final ClientContext core;
  private final String name;
  private final LockSpec candidate;
  private final Duration ttl;
  private final HeldTask<?> work;
  private final Thread thread;
  private final FailureLog failures;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Ends the current wait, term or pause. */
  private volatile Runnable interruption = () -> {};

  private volatile @Nullable HeldKey term;
  private volatile boolean isClosed;
  private long pauseNanos = PAUSE_MIN_NANOS;

  private Leadership(ClientContext core, String name, LeadOptions options, HeldTask<?> work) {
    this.core = core;
    this.name = name;
    this.ttl = options.ttl;
    this.work = Objects.requireNonNull(work);
    String value =
        Objects.requireNonNullElse(
            options.value, core.name().isEmpty() ? core.describeProcess() : core.name());
    candidate = options.priority.candidate(name, Bytes.of(value));
    failures = new FailureLog("the candidate for " + name);
    thread = core.threads().adopt(new Thread(this::campaignUntilClosed, "leasehold-lead-" + name));
  }

  static Leadership start(ClientContext core, String name, LeadOptions options, HeldTask<?> work) {
    if (core.isClosed()) {
      throw new UnavailableException("the client is closed", null);
    }
    Leadership leadership = new Leadership(core, name, options, work);
    leadership.thread.start();
    return leadership;
  }

  private void campaignUntilClosed() {
    // The lease of a term ends with the client by itself, after the work.
    OpenSessions.Open open =
        () -> {
          stop();
          return CompletableFuture.completedFuture(null);
        };
    core.sessions().add(open);
    try {
      while (!isStopped()) {
        campaign().ifPresent(this::serve);
      }
    } finally {
      core.sessions().remove(open);
      ended.complete(null);
    }
  }

  private Optional<HeldKey> campaign() {
    PendingLock pending =
        Acquisition.start(
            core, candidate, LeaseSource.own(core, ttl), WaitTimeout.endless(core.clock()));
    onStop(pending::stop);
    try {
      Optional<HeldKey> key = pending.awaitUninterruptibly();
      key.ifPresent(won -> failures.succeeded(this));
      return key;
    } catch (RuntimeException e) {
      if (!isStopped()) {
        failures.failed(this, e);
      }
      pause(PAUSE_MIN_NANOS);
      return Optional.empty();
    }
  }

  private void serve(HeldKey key) {
    long begunNanos = core.clock().nanoTime();
    CompletableFuture<Void> told = key.atRisk();
    CompletableFuture<Void> workEnded = new CompletableFuture<>();
    var unused =
        told.thenCompose(any -> core.within(WaitTimeout.nanos(ttl), workEnded))
            .thenAccept(this::warnUnless);
    unused =
        key.handOvers().request().thenRun(() -> key.stopWork("the leader was asked to hand over"));
    onStop(() -> key.stopWork("the leadership is closed"));

    term = key;
    Throwable failure = runWork(key);
    term = null;
    workEnded.complete(null);
    boolean wasTold = told.isDone() || key.risks().mark() > 0;
    boolean unusedRelease = key.release(false);

    if (core.clock().nanoTime() - begunNanos >= PAUSE_MAX_NANOS) {
      pauseNanos = PAUSE_MIN_NANOS;
    }
    if (wasTold) {
      LOG.info(
          "the work of leader {} has stopped: {}",
          name,
          failure == null ? "it resigned" : failure.getMessage(),
          unexpected(failure));
      return;
    }
    LOG.warn(
        "the work of leader {} has {}; this candidate has resigned, and campaigns again in {} s",
        name,
        failure == null ? "returned" : "failed",
        Duration.ofNanos(pauseNanos).toSeconds(),
        failure);
    pause(pauseNanos);
    pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
  }

  /** Returns what the work has thrown; null if it has returned. */
  private @Nullable Throwable runWork(HeldKey key) {
    Hold hold =
        Hold.of(
            key,
            isToWarn -> {
              key.stopWork("the leader has resigned");
              return key.isHeld();
            });
    // The work of the last term may have left an interrupt.
    boolean unused = Thread.interrupted();
    try {
      unused =
          hold.runUntilRisk(
              held -> {
                work.run(held);
                return true;
              });
      return null;
    } catch (Exception | Error e) {
      return e;
    }
  }

  /** Returns what stopping work has thrown beside the signs of its stop; null for nothing. */
  private static @Nullable Throwable unexpected(@Nullable Throwable failure) {
    if (!(failure instanceof LeaseLostException)) {
      return failure;
    }
    return Stream.of(failure.getSuppressed())
        .filter(own -> !(own instanceof InterruptedException))
        .findFirst()
        .orElse(null);
  }

  private void warnUnless(boolean hasWorkEnded) {
    if (!hasWorkEnded) {
      LOG.warn(
          "the work of leader {} was told to stop, but still runs; this candidate resigns only when it has ended",
          name);
    }
  }

  private void pause(long nanos) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    onStop(() -> stopped.complete(null));
    core.within(nanos, stopped).join();
  }

  private void onStop(Runnable action) {
    interruption = action;
    if (isStopped()) {
      action.run();
    }
  }

  private boolean isStopped() {
    return isClosed || core.isClosed();
  }

  private void stop() {
    isClosed = true;
    interruption.run();
  }

  /** Returns whether this candidate leads, as far as this process knows. */
  public boolean isLeader() {
    HeldKey key = term;
    return key != null && key.isHeld();
  }

  /** Waits until this or its client is closed, and the work has ended. */
  public void await() throws InterruptedException {
    thread.join();
  }

  /** Returns a future that completes when this or its client is closed, and the work has ended. */
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /**
   * Interrupts the work, waits until it has ended, and resigns. If the work itself calls this, or
   * the caller is interrupted while it waits, the rest happens in the background. Never fails.
   */
  @Override
  public void close() {
    stop();
    if (Thread.currentThread().equals(thread)) {
      thread.interrupt();
    } else {
      boolean unused = Waits.await(ended, Duration.ofNanos(Long.MAX_VALUE));
    }
  }
}
