package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a follower current for serializable reads, new watches and events, which pass no read
 * barrier.
 *
 * <p>A follower without waiting clients learns of commits only from heartbeats. So the first such
 * reader asks the leader for them, and readers then count as waiting clients for a minute. Any
 * thread.
 */
public final class LocalReaders {
  static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** These readers must also be served when the leader does not answer. */
  private static final long CATCH_UP_MILLIS_MAX = 50;

  private final ReplicatedLog log;
  private final NanoClock clock;
  private final ScheduledExecutorService scheduler;
  private volatile long readNanos;

  @GuardedBy("this")
  private CompletableFuture<Boolean> caughtUp = CompletableFuture.completedFuture(true);

  public LocalReaders(ReplicatedLog log, NanoClock clock, ScheduledExecutorService scheduler) {
    this.log = log;
    this.clock = clock;
    this.scheduler = scheduler;
    this.readNanos = clock.nanoTime() - RECENT_NANOS;
  }

  public boolean hasRecentReader() {
    return clock.nanoTime() - readNanos < RECENT_NANOS;
  }

  /** Starts a read: immediately, or within moments on a thread that it must not block. */
  public void whenCurrent(Runnable read) {
    boolean isFirst;
    CompletableFuture<Boolean> current;
    synchronized (this) {
      isFirst = !hasRecentReader() && !log.leadership().isLeader();
      readNanos = clock.nanoTime();
      if (isFirst) {
        caughtUp = new CompletableFuture<>();
      }
      current = caughtUp;
    }
    if (isFirst) {
      catchUp(current);
    }
    if (current.isDone()) {
      read.run();
    } else {
      var unused = current.thenRun(read);
    }
  }

  private void catchUp(CompletableFuture<Boolean> done) {
    try {
      var unused =
          scheduler.schedule(
              () -> done.complete(false), CATCH_UP_MILLIS_MAX, TimeUnit.MILLISECONDS);
      log.readBarrier(done::complete);
    } catch (RejectedExecutionException stopping) {
      done.complete(false);
    }
  }
}
