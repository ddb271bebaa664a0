package io.leasehold.client;

import io.leasehold.client.ElectionEvent.AtRisk;
import io.leasehold.client.ElectionEvent.Deposed;
import io.leasehold.client.ElectionEvent.Elected;
import io.leasehold.client.ElectionEvent.Recovered;
import io.leasehold.client.internal.EventQueue;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.Campaign;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.OwnedLease;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Campaigns for leadership, holds it as long as its lease lives, and campaigns again after losing
 * it. Uses one thread, for the listener. To run work while leading, prefer {@link
 * LeaseClient#lead}.
 *
 * <p>{@link #isLeader} answers from this process's clock. Like a lock, leadership alone does not
 * keep a paused leader's last write from arriving late: send the fencing token with it.
 */
public final class LeaderElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);

  private static final Duration CLOSE_MAX = Duration.ofSeconds(15);

  private final ClientContext core;
  private final LockSpec candidate;
  private final Session session;
  private final Campaign campaign;
  private final ElectionListener listener;
  private final EventQueue<Runnable> events;

  /** Notified when this candidate becomes leader or stops campaigning. */
  private final ChangeSignal turns = new ChangeSignal();

  private volatile @Nullable Term leading;

  /** Set while the listener runs. */
  private volatile @Nullable Thread listenerThread;

  /** Holds one period of leadership; {@code over} completes with the reason for its end. */
  private record Term(HeldKey key, Hold hold, CompletableFuture<String> over) {}

  /** Starts to campaign; {@code executor} runs the listener. */
  LeaderElection(
      ClientContext core,
      LockSpec candidate,
      Duration ttl,
      ElectionListener listener,
      Executor executor) {
    this.core = core;
    this.candidate = candidate;
    this.listener = listener;
    events = new EventQueue<>(executor, Runnable::run);
    session = Session.start(core, ttl);
    campaign = new Campaign(core, candidate, session.anyLease(), this::lead);
    var unused = campaign.ended().thenRun(turns::signal).thenCompose(signalled -> session.end());
    campaign.start();
  }

  static LeaderElection start(
      ClientContext core,
      String name,
      Bytes value,
      Duration ttl,
      Priority priority,
      ElectionListener listener) {
    LockSpec candidate = priority.candidate(name, value);
    ExecutorService executor =
        Executors.newSingleThreadExecutor(
            task -> core.threads().adopt(new Thread(task, "leasehold-election-events-" + name)));
    LeaderElection election = new LeaderElection(core, candidate, ttl, listener, executor);
    var unused = election.campaign.ended().thenRun(executor::shutdown);
    return election;
  }

  private CompletableFuture<Boolean> lead(HeldKey key) {
    CompletableFuture<String> over = new CompletableFuture<>();
    Hold hold =
        Hold.of(
            key,
            isToWarn -> {
              boolean wasHeld = key.isHeld();
              over.complete("resigned");
              key.giveUp();
              return wasHeld;
            });
    CompletableFuture<Void> listening = new CompletableFuture<>();
    key.addWork(listening, thread -> thread.equals(listenerThread));
    leading = new Term(key, hold, over);
    turns.signal();
    tell(new Elected(key.fencingToken()));
    LeaseListener risks =
        event -> {
          if (event instanceof LeaseEvent.AtRisk atRisk) {
            tell(new AtRisk(atRisk.left()));
          } else if (event instanceof LeaseEvent.Recovered) {
            tell(new Recovered());
          }
        };
    key.lease().addListener(risks);
    var unusedRequest =
        key.handOvers()
            .request()
            .thenAccept(
                request -> {
                  if (!key.handOvers().isHeeded()) {
                    over.complete(
                        "asked to hand over"
                            + (request.reason().isEmpty() ? "" : ": " + request.reason()));
                  }
                });
    var unusedLoss = key.ended().thenRun(() -> over.complete("closed"));
    campaign.onStop(
        () -> {
          // A closing client ends the key itself, and gives its work more time than a resignation.
          if (!core.isClosed()) {
            over.complete("closed");
          }
        });
    // On another thread, so that the work of the thread that resigns is interrupted and awaited
    // too.
    return over.thenComposeAsync(
        reason -> {
          key.lease().removeListener(risks);
          return depose(key, reason, listening);
        },
        core.waiting());
  }

  /**
   * Deletes the key when the listener has returned from {@link Deposed} and guarded work has ended,
   * so that no other candidate leads meanwhile. Waits no longer than the lease would live without
   * renewals.
   */
  private CompletableFuture<Boolean> depose(
      HeldKey key, String reason, CompletableFuture<Void> listening) {
    String loss =
        key.reason() == LossReason.HISTORY_CHANGED
            ? "the leadership is not held in the cluster's new incarnation"
            : "the lease was lost: " + key.lease().explain(key.reason());
    Deposed deposed = new Deposed(key.isLost() ? loss : reason);
    leading = null;
    key.giveUp();
    tell(deposed);
    events.tell(() -> listening.complete(null));
    OwnedLease lease = key.lease();
    return core.within(WaitTimeout.nanos(lease.kept().remaining()), lease.work().whenIdle())
        .thenCompose(
            isIdle -> {
              if (!isIdle && !lease.isLost()) {
                LOG.warn(
                    "the work of {} has not ended with its leadership", candidate.queue().own());
              }
              return key.remove();
            });
  }

  private void tell(ElectionEvent event) {
    events.tell(
        () -> {
          listenerThread = Thread.currentThread();
          try {
            listener.on(event);
          } finally {
            listenerThread = null;
          }
        });
  }

  /** Returns whether this candidate leads, as far as this process knows. */
  public boolean isLeader() {
    Term term = leading;
    return term != null && term.key.isHeld();
  }

  /**
   * Asks the cluster whether this candidate leads, and does not rely on a clock.
   *
   * <p>Use it on virtual machines that may be paused or migrated, which stops all their clocks. It
   * costs a round trip, and the result is valid as of the response. Only the {@link
   * #fencingToken()} protects against writes after a later pause.
   *
   * @throws LeaseholdException if the cluster is unreachable
   */
  public boolean confirmLeader() {
    Term term = leading;
    return term != null && term.key.confirm();
  }

  /**
   * Returns a number that is larger for every later leader.
   *
   * @throws IllegalStateException if this candidate does not lead
   */
  public long fencingToken() {
    Term term = leading;
    if (term == null) {
      throw new IllegalStateException("this candidate does not lead");
    }
    return term.key.fencingToken();
  }

  /**
   * Returns the current leadership as a hold; empty if this candidate does not lead. Each period of
   * leadership has its own hold and token. Closing the hold is equivalent to {@link #resign}.
   *
   * <p>Work in {@link Hold#runWhileHeld(HeldWork)} is interrupted when the leadership is at risk,
   * lost or given up. After a resignation, the next leader waits for that work to end, but for no
   * longer than the lease's remaining time.
   */
  public Optional<Hold> leadership() {
    return Optional.ofNullable(leading).map(Term::hold).filter(Hold::isHeld);
  }

  /**
   * Waits until this candidate leads and its leadership is not at risk, so that work may begin.
   *
   * @return true if this candidate leads; false on timeout, or if this or its client was closed
   */
  public boolean awaitLeadership(Duration most) throws InterruptedException {
    turns.await(() -> isSafeLeader() || campaign.isStopped(), WaitTimeout.of(core.clock(), most));
    return isSafeLeader();
  }

  private boolean isSafeLeader() {
    Term term = leading;
    return term != null && term.key.state() == LeaseState.ALIVE;
  }

  /**
   * Resigns leadership, if this candidate has it, and rejoins the end of the queue. Returns at
   * once. Another candidate leads when the listener has returned from {@link Deposed}, or when the
   * lease would have ended without renewals.
   */
  public void resign() {
    Term term = leading;
    if (term != null) {
      term.over.complete("resigned");
    }
  }

  /**
   * Resigns leadership and stops campaigning. Returns when the listener has returned from {@link
   * Deposed} and the cluster has deleted the key, and after 15 s at the latest. Never fails.
   *
   * <p>The listener or the leader's work may call this method, but must finish working first: the
   * resignation does not wait for the calling thread.
   *
   * <p>An already interrupted thread still waits. A new interrupt ends the wait, and the rest
   * happens in the background.
   */
  @Override
  public void close() {
    session.lease().ifPresent(lease -> lease.work().leaveOutCaller());
    stop();
    if (Waits.await(campaign.ended(), CLOSE_MAX)) {
      if (!core.isClosed()) {
        session.close();
      }
    } else if (!Thread.currentThread().isInterrupted()) {
      LOG.warn("candidate for {} does not end", candidate.queue().own());
    }
  }

  /** As {@link #close}, without a wait. */
  void stop() {
    campaign.stop();
    turns.signal();
  }
}
