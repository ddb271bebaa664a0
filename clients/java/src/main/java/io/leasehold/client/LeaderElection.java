package io.leasehold.client;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.ElectionEvent.AtRisk;
import io.leasehold.client.ElectionEvent.Deposed;
import io.leasehold.client.ElectionEvent.Elected;
import io.leasehold.client.ElectionEvent.Recovered;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.EventQueue;
import io.leasehold.client.internal.LockService.Mode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Campaigns for leadership, holds it as long as its lease lives, and campaigns again after losing
 * it. Uses one thread for the campaign and one for the listener.
 *
 * <p>{@link #isLeader} answers from this process's clock. Like a lock, leadership alone does not
 * keep a paused leader's last write from arriving late: send the fencing token with it.
 */
public final class LeaderElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);

  /** Delay before a retry when the cluster is unreachable. */
  private static final long RETRY_MILLIS = 500;

  private static final long END_SECONDS_MAX = 15;

  /** Polling interval of a thread that waits for leadership. */
  private static final long LOOK_NANOS = Duration.ofMillis(250).toNanos();

  private final ClientContext core;
  private final WaitQueue queue;
  private final Bytes value;
  private final Duration ttl;
  private final Priority priority;
  private final ExecutorService standing;
  private final ExecutorService told;
  private final EventQueue<ElectionEvent> events;
  private final RefusalLog refusals;

  /** Completes when this is closed. */
  private final CompletableFuture<String> closed = new CompletableFuture<>();

  /** Completes when the candidate must resign its current leadership. */
  private volatile CompletableFuture<String> resigned = new CompletableFuture<>();

  private volatile @Nullable HeldKey leading;

  /** The term of now, as users have it. */
  private volatile @Nullable Hold leadership;

  /** Monitor that is notified when this candidate becomes leader or stops campaigning. */
  private final ChangeSignal turns = new ChangeSignal();

  /** Whether the key belongs to a leader, or to a former leader whose work is still stopping. */
  private volatile boolean isKeyOfLeader;

  /** Runs nothing but the listener. */
  private volatile @Nullable Thread listenerThread;

  /** The session under which this stands. */
  private volatile @Nullable Session session;

  /** Whether the listener closes this, and so cannot return before this has ended. */
  private volatile boolean isClosedByListener;

  private LeaderElection(
      ClientContext core,
      String name,
      Bytes value,
      Duration ttl,
      Priority priority,
      ElectionListener listener) {
    this.core = core;
    this.queue = WaitQueue.of(name, Mode.CANDIDATE, 1);
    this.value = value;
    this.ttl = ttl;
    this.priority = priority;
    this.standing = Executors.newSingleThreadExecutor(daemon("leasehold-election-" + name));
    ThreadFactory listening = daemon("leasehold-election-events-" + name);
    this.told =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread thread = listening.newThread(task);
              listenerThread = thread;
              return thread;
            });
    this.events = new EventQueue<>(told, listener::on);
    this.refusals = new RefusalLog("the candidate for " + queue.own());
  }

  static LeaderElection start(
      ClientContext core,
      String name,
      Bytes value,
      Duration ttl,
      Priority priority,
      ElectionListener listener) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("a TTL must be longer than nothing: " + ttl);
    }
    LeaderElection election = new LeaderElection(core, name, value, ttl, priority, listener);
    election.standing.execute(election::standAgainAndAgain);
    return election;
  }

  private static ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  private void standAgainAndAgain() {
    while (!closed.isDone() && !core.isClosed()) {
      try (Session opened = Session.open(core, ttl, OnLoss.STAY_LOST)) {
        session = opened;
        while (!closed.isDone() && opened.state() != LeaseState.LOST) {
          stand(opened);
        }
      } catch (InterruptedException | CallInterruptedException e) {
        // Only closing interrupts.
        boolean unused = Thread.interrupted();
      } catch (LeaseholdException e) {
        // The request layer logs unanswered requests, and the session logs a lost lease.
        LOG.debug("candidate for {} could not stand", queue.own(), e);
        refusals.failed(e);
        pause();
      } catch (RuntimeException | Error e) {
        LOG.error("candidate for {} failed, and stands again", queue.own(), e);
        pause();
      }
    }
    // Otherwise the threads would leak if the client is closed and this election is not.
    standing.shutdown();
    told.shutdown();
    notifyTurns();
  }

  private void notifyTurns() {
    turns.signal();
  }

  private void pause() {
    try {
      String unused = closed.get(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.trace("candidate for {} stands again", queue.own());
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      LOG.trace("candidate for {} is closed", queue.own());
    }
  }

  private void stand(Session under) throws InterruptedException {
    KeptLease lease = under.lease();
    QueueWaiter waiter =
        new QueueWaiter(under, lease, queue, 0, withdrawn -> {}, value).withPriority(priority);
    QueueEntry entry = requireNonNull(waiter.await(WaitTimeout.endless(core.clock()), true));
    refusals.succeeded();
    CompletableFuture<LossReason> lost = under.whenLost(lease);
    try {
      lead(under, entry, lost);
    } finally {
      try {
        if (lease.state() != LeaseState.LOST) {
          leave(entry, lost);
        }
      } finally {
        // Also when the cluster did not answer: closing has to wake a candidate that waits.
        isKeyOfLeader = false;
        boolean unused = lost.cancel(false);
      }
    }
  }

  private static void leave(QueueEntry entry, CompletableFuture<LossReason> lost) {
    try {
      // What was lost needs no answer.
      Object unused = CompletableFuture.anyOf(entry.leave(), lost).get();
    } catch (ExecutionException e) {
      // Closing the session deletes the key all the same.
      throw new UnavailableException("cannot remove a queue entry", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallInterruptedException(e);
    }
  }

  private void lead(Session under, QueueEntry entry, CompletableFuture<LossReason> lost)
      throws InterruptedException {
    LeaseListener risks =
        event -> {
          if (event instanceof LeaseEvent.AtRisk atRisk) {
            events.tell(new AtRisk(atRisk.left()));
          } else if (event instanceof LeaseEvent.Recovered) {
            events.tell(new Recovered());
          }
        };
    CompletableFuture<String> resign = new CompletableFuture<>();
    HeldKey term = HeldKey.track(under, entry);
    resigned = resign;
    isKeyOfLeader = true;
    leading = term;
    leadership =
        Hold.of(
            term,
            isToWarn -> {
              boolean wasHeld = term.isHeld();
              boolean unused = resign.complete("resigned");
              term.giveUp();
              return wasHeld;
            });
    notifyTurns();
    events.tell(new Elected(entry.createRevision()));
    CompletableFuture<Void> listening = under.work().begin(requireNonNull(listenerThread));
    under.addDirect(risks);
    var unusedRequest =
        term.handOver()
            .thenAccept(
                request -> {
                  if (!term.heedsHandOver()) {
                    boolean unused =
                        resign.complete(
                            "asked to hand over"
                                + (request.reason().isEmpty() ? "" : ": " + request.reason()));
                  }
                });
    String reason = "closed";
    try {
      Object unused = CompletableFuture.anyOf(term.ended(), resign, closed).get();
      if (term.isLost()) {
        reason =
            term.reason() == LossReason.HISTORY_CHANGED
                ? "the leadership is not held in the cluster's new history"
                : "the lease was lost: " + term.reason();
      } else if (resign.isDone()) {
        reason = resign.join();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      leading = null;
      leadership = null;
      term.giveUp();
      under.remove(risks);
      events.tell(new Deposed(reason));
      // Runs when the listener has returned.
      told.execute(() -> listening.complete(null));
      if (isClosedByListener) {
        boolean unused = listening.complete(null);
      }
      awaitWork(under, entry.lease(), lost);
    }
  }

  /**
   * Waits until the listener has returned from {@link Deposed}, and work that ran under the
   * leadership has ended. The key is deleted afterwards, so no other candidate leads while this one
   * still stops its work. Waits no longer than the lease would live without renewals, and not for a
   * thread that waits in {@link #close} itself.
   */
  private void awaitWork(Session under, KeptLease lease, CompletableFuture<LossReason> lost) {
    CompletableFuture<Void> late = new CompletableFuture<>();
    Future<?> timer =
        core.owner()
            .executeAt(
                core.clock().nanoTime() + lease.remaining().toNanos(),
                () -> {
                  LOG.warn("the work of {} has not ended with its leadership", queue.own());
                  boolean unused = late.complete(null);
                });
    Object unused = CompletableFuture.anyOf(under.work().whenIdle(), late, lost).join();
    boolean unusedCancel = timer.cancel(false);
  }

  /** Returns whether this candidate leads, as far as this process knows. */
  public boolean isLeader() {
    HeldKey term = leading;
    return term != null && term.isHeld();
  }

  /**
   * Asks the cluster whether this candidate leads, and does not rely on a clock.
   *
   * <p>For virtual machines that may be paused or migrated, which stops all their clocks. It costs
   * a round trip, and the result is valid as of the response. Only the {@link #fencingToken()}
   * protects against writes after a later pause.
   *
   * @throws LeaseholdException if the cluster is unreachable
   */
  public boolean confirmLeader() {
    HeldKey term = leading;
    return term != null && term.confirm();
  }

  /**
   * Returns a number that is larger for every later leader.
   *
   * @throws IllegalStateException if this candidate does not lead
   */
  public long fencingToken() {
    HeldKey term = leading;
    if (term == null) {
      throw new IllegalStateException("this candidate does not lead");
    }
    return term.fencingToken();
  }

  /**
   * Returns the current leadership, if this candidate has it. Each period of leadership has its own
   * hold and token. Work that {@link Hold#runWhileHeld(HeldWork)} runs under it is interrupted when
   * the leadership is at risk, lost or given up, and another candidate leads when that work has
   * ended. Closing it is equivalent to {@link #resign}.
   */
  public Optional<Hold> leadership() {
    Hold term = leadership;
    return term != null && term.isHeld() ? Optional.of(term) : Optional.empty();
  }

  /**
   * Waits until this candidate leads and its leadership is not at risk, so that work may begin.
   *
   * @return whether it does; false on timeout, or if this or its client was closed
   */
  public boolean awaitLeadership(Duration most) throws InterruptedException {
    WaitTimeout timeout = WaitTimeout.of(core.clock(), most);
    for (var change = turns.next(); !isSafeLeader(); change = turns.next()) {
      long leftNanos = timeout.leftNanos();
      if (leftNanos == 0 || standing.isShutdown()) {
        return false;
      }
      boolean unused = change.await(Math.min(leftNanos, LOOK_NANOS), TimeUnit.NANOSECONDS);
    }
    return true;
  }

  private boolean isSafeLeader() {
    HeldKey term = leading;
    return term != null && term.state() == LeaseState.ALIVE;
  }

  /**
   * Resigns leadership, if this candidate has it, and rejoins the end of the queue. Returns at
   * once. Another candidate leads when the listener has returned from {@link Deposed}, or when the
   * lease would have ended without renewals.
   */
  public void resign() {
    boolean unused = resigned.complete("resigned");
  }

  /**
   * Resigns leadership and stops campaigning. Returns when the listener has returned from {@link
   * Deposed} and the cluster has deleted the key, and after 15 s at the latest. Never fails.
   *
   * <p>The listener, and work under the leadership, may call it. Nothing waits then for the caller,
   * which has to stop its own work before the call.
   *
   * <p>An already interrupted thread still waits. A new interrupt ends the wait, and the rest
   * happens in the background.
   */
  @Override
  public void close() {
    boolean wasInterrupted = Thread.interrupted();
    Thread caller = Thread.currentThread();
    if (caller.equals(listenerThread)) {
      isClosedByListener = true;
    }
    Session under = session;
    if (under != null) {
      under.work().leaveOut(caller);
    }
    boolean unused = closed.complete("closed");
    // That wakes a leader. A candidate that waits in the queue or for the cluster needs an
    // interrupt.
    if (!isKeyOfLeader) {
      standing.shutdownNow();
    } else {
      standing.shutdown();
    }
    notifyTurns();
    try {
      if (!standing.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS)) {
        LOG.warn("candidate for {} does not end", queue.own());
      }
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
