package io.leasehold.jepsen.client;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.grpc.Channel;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases periodically over one stream, as client libraries do. A renewal timeout closes the
 * stream, and all leases move to a new one, on another member if the member choice says so. A lease
 * reported gone is no longer renewed.
 *
 * <p>With batching, renewals due within {@link #GATHERED_MILLIS} share one message, so they count
 * from slightly before they were sent.
 *
 * <p>The sink receives each renewal as a separate operation. A lease has at most one in flight, so
 * a response matches exactly one request. Any thread may add or remove leases; the sink is called
 * on the keeper's thread.
 */
public final class LeaseKeeper implements AutoCloseable {
  /** Delay before a failed renewal is retried. */
  private static final long AGAIN_MILLIS = 200;

  private static final long GATHERED_MILLIS = 20;
  private static final long CLOSE_SECONDS_MAX = 10;

  /** Selects the protocol of renewals. */
  public enum Manner {
    ONE_BY_ONE,
    /** By {@code leasehold.v1}, which etcd does not have. */
    IN_BATCHES
  }

  private final Manner manner;
  private final Connections connections;
  private final MemberChoice choice;
  private final Duration deadline;
  private final ProcessNumbers processes;
  private final RunClock clock;
  private final Consumer<? super Op> sink;
  private final ScheduledThreadPoolExecutor thread;

  /** The leases still being renewed, for other threads to read. */
  private final Set<Long> keptIds = ConcurrentHashMap.newKeySet();

  // The keeper's thread alone:
  private final Map<Long, Kept> kept = new HashMap<>();
  private final Map<Long, UnderWay> underWay = new HashMap<>();
  private @Nullable KeeperStream stream;
  private boolean isFlushPlanned;

  /**
   * @param deadline how long a renewal may take
   */
  public LeaseKeeper(
      Manner manner,
      Connections connections,
      MemberChoice choice,
      Duration deadline,
      ProcessNumbers processes,
      RunClock clock,
      Consumer<? super Op> sink) {
    this.manner = manner;
    this.connections = connections;
    this.choice = choice;
    this.deadline = deadline;
    this.processes = processes;
    this.clock = clock;
    this.sink = sink;
    this.thread =
        new ScheduledThreadPoolExecutor(
            1, new ThreadFactoryBuilder().setNameFormat("lease-keeper").setDaemon(true).build());
    thread.setRemoveOnCancelPolicy(true);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private static final class Kept {
    final long ttlSeconds;
    final long intervalNanos;
    long process;
    @Nullable ScheduledFuture<?> next;

    Kept(long ttlSeconds, long intervalNanos, long process) {
      this.ttlSeconds = ttlSeconds;
      this.intervalNanos = intervalNanos;
      this.process = process;
    }
  }

  private record UnderWay(
      long process, String member, long invokedNanos, ScheduledFuture<?> timeout) {}

  /** Renews a lease from now on, the first time after a delay; no effect on one that is kept. */
  public void keep(long leaseId, long ttlSeconds, Duration interval, Duration firstDelay) {
    if (keptIds.add(leaseId)) {
      thread.execute(
          () -> {
            Kept lease = new Kept(ttlSeconds, interval.toNanos(), processes.next());
            kept.put(leaseId, lease);
            plan(leaseId, lease, firstDelay.toNanos());
          });
    }
  }

  /** Stops renewing a lease. An in-flight renewal is still reported to the sink. */
  public void forget(long leaseId) {
    if (keptIds.remove(leaseId)) {
      thread.execute(() -> drop(leaseId));
    }
  }

  /** Returns the leases that are still renewed. */
  public Set<Long> kept() {
    return Set.copyOf(keptIds);
  }

  private void drop(long leaseId) {
    keptIds.remove(leaseId);
    Kept lease = kept.remove(leaseId);
    if (lease != null && lease.next != null) {
      lease.next.cancel(false);
    }
  }

  private void plan(long leaseId, Kept lease, long delayNanos) {
    if (!thread.isShutdown()) {
      lease.next = thread.schedule(() -> renew(leaseId), delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void renew(long leaseId) {
    Kept lease = kept.get(leaseId);
    if (lease == null) {
      return;
    }
    KeeperStream current = stream;
    if (current == null) {
      String member = choice.next();
      Channel channel = connections.to(member);
      current =
          manner == Manner.IN_BATCHES
              ? new BatchKeeperStream(member, channel, clock, new Listener())
              : new SingleKeeperStream(member, channel, clock, new Listener());
      stream = current;
    }
    KeeperStream used = current;
    ScheduledFuture<?> timeout =
        thread.schedule(
            () ->
                broken(
                    used,
                    Status.DEADLINE_EXCEEDED.withDescription("no answer to a renewal in time"),
                    clock.nowNanos()),
            deadline.toNanos(),
            TimeUnit.NANOSECONDS);
    underWay.put(leaseId, new UnderWay(lease.process, used.member(), clock.nowNanos(), timeout));
    used.renew(leaseId, lease.ttlSeconds);
    if (manner == Manner.IN_BATCHES && !isFlushPlanned) {
      isFlushPlanned = true;
      var unused = thread.schedule(this::flush, GATHERED_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void flush() {
    isFlushPlanned = false;
    if (stream != null) {
      stream.flush();
    }
  }

  /** Called on network threads: only forwards each response with its arrival time. */
  private final class Listener implements KeeperStream.Listener {
    @Override
    public void answered(
        KeeperStream on, long leaseId, long ttlSeconds, ResponseHeader header, long returnedNanos) {
      handOn(() -> LeaseKeeper.this.answered(on, leaseId, ttlSeconds, header, returnedNanos));
    }

    @Override
    public void undecided(KeeperStream on, long leaseId, long returnedNanos) {
      handOn(() -> LeaseKeeper.this.undecided(on, leaseId, returnedNanos));
    }

    @Override
    public void ended(KeeperStream ended, Status status, long returnedNanos) {
      handOn(() -> broken(ended, status, returnedNanos));
    }

    private void handOn(Runnable task) {
      try {
        thread.execute(task);
      } catch (java.util.concurrent.RejectedExecutionException e) {
        // Closed meanwhile: all in-flight renewals have been reported.
      }
    }
  }

  private void answered(
      KeeperStream on, long leaseId, long ttlSeconds, ResponseHeader header, long returnedNanos) {
    if (!isCurrent(on)) {
      // Its stream was abandoned and the renewal reported as unknown; it must not match a later
      // request.
      return;
    }
    UnderWay renewal = underWay.remove(leaseId);
    if (renewal == null) {
      return;
    }
    renewal.timeout().cancel(false);
    if (ttlSeconds <= 0) {
      // Before notifying the sink: an observer of the lease's end must not find it still being
      // renewed.
      drop(leaseId);
    }
    sink.accept(
        Op.ok(
            renewal.process(),
            renewal.member(),
            new Request.Renew(leaseId),
            new Answer.Renewed(ttlSeconds),
            header.getRevision(),
            header.getRaftTerm(),
            renewal.invokedNanos(),
            returnedNanos));
    Kept lease = kept.get(leaseId);
    if (lease != null) {
      long sinceNanos = clock.nowNanos() - renewal.invokedNanos();
      plan(leaseId, lease, Math.max(0, lease.intervalNanos - sinceNanos));
    }
  }

  @SuppressWarnings("ReferenceEquality") // streams are themselves and nothing else
  private boolean isCurrent(KeeperStream one) {
    return one == stream;
  }

  private void undecided(KeeperStream on, long leaseId, long returnedNanos) {
    UnderWay renewal = isCurrent(on) ? underWay.remove(leaseId) : null;
    if (renewal != null) {
      lose(
          leaseId,
          renewal,
          Result.INFO,
          Status.ABORTED.withDescription("the batch's answer says that it is undecided"),
          returnedNanos);
    }
  }

  private void broken(KeeperStream broken, Status status, long returnedNanos) {
    if (!isCurrent(broken)) {
      return;
    }
    stream = null;
    broken.cancel("given up");
    choice.failed();
    Result result = OutcomeMapper.of(status, broken.maybeSent());
    Map<Long, UnderWay> lost = new HashMap<>(underWay);
    underWay.clear();
    lost.forEach((leaseId, renewal) -> lose(leaseId, renewal, result, status, returnedNanos));
  }

  private void lose(
      long leaseId, UnderWay renewal, Result result, Status status, long returnedNanos) {
    renewal.timeout().cancel(false);
    sink.accept(
        Op.unanswered(
            renewal.process(),
            renewal.member(),
            new Request.Renew(leaseId),
            result,
            OutcomeMapper.describe(status),
            renewal.invokedNanos(),
            Math.max(returnedNanos, renewal.invokedNanos())));
    Kept lease = kept.get(leaseId);
    if (lease != null) {
      if (result == Result.INFO) {
        lease.process = processes.next();
      }
      plan(
          leaseId,
          lease,
          Math.min(TimeUnit.MILLISECONDS.toNanos(AGAIN_MILLIS), lease.intervalNanos));
    }
  }

  /** Stops renewing. In-flight renewals are reported to the sink as unknown. */
  @Override
  public void close() {
    keptIds.clear();
    thread.execute(
        () -> {
          kept.clear();
          KeeperStream current = stream;
          if (current != null) {
            broken(current, Status.CANCELLED.withDescription("the client ended"), clock.nowNanos());
          }
        });
    thread.shutdown();
    try {
      if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IllegalStateException("a keeper of leases does not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
