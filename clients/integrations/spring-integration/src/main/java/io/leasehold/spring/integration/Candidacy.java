package io.leasehold.spring.integration;

import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Campaigns in one election, from start to stop, and notifies a candidate when it gains or loses
 * leadership.
 *
 * <p>Each term has a notifier thread, which begins and ends it, and a worker thread for {@link
 * Candidate#onGranted}, which may do the leader's work.
 */
final class Candidacy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  /** For how long a candidate may react to its interrupt before leadership is revoked anyway. */
  private static final Duration REACTION = Duration.ofMillis(250);

  private static final Duration CLOSE_MAX = Duration.ofSeconds(15);

  private final LeaseLeaderInitiator initiator;
  private final Candidate candidate;
  private final Duration ttl;
  private final CompletableFuture<Leadership> leadership = new CompletableFuture<>();

  /** Set by the notifier thread, and cleared when its term has ended. */
  private volatile @Nullable Term term;

  /** The thread that closes this. */
  private volatile @Nullable Thread closer;

  Candidacy(LeaseLeaderInitiator initiator, Candidate candidate, Duration ttl) {
    this.initiator = initiator;
    this.candidate = candidate;
    this.ttl = ttl;
  }

  void stand(LeaseClient client, String name) {
    LeadOptions options = LeadOptions.defaults().ttl(ttl).value(candidate.getId());
    leadership.complete(client.lead(name, options, this::serve));
  }

  Context context() {
    Term current = term;
    return current == null ? new LeaseLeaderInitiator.NoLeadership(candidate.getRole()) : current;
  }

  /**
   * Runs a term on another thread than the guarded work's, where the client would refuse the locks
   * and transactions of listeners after a stop. Another candidate leads when this returns.
   */
  private void serve(Hold hold) {
    CompletableFuture<Void> stop = hold.atRisk();
    CompletableFuture<Boolean> hasEnded =
        inThread("notifier", () -> new Term(hold).runUntil(stop)).thenApply(ended -> true);
    CompletableFuture.anyOf(stop, hasEnded).join();
    // The lease is renewed until this returns, so a listener that hangs must not keep it waiting.
    if (!hasEnded.completeOnTimeout(false, ttl.toMillis(), TimeUnit.MILLISECONDS).join()) {
      LOG.warn("the candidate for {} still works after its term", candidate.getRole());
    }
    term = null;
  }

  private CompletableFuture<Void> inThread(String job, Runnable task) {
    return CompletableFuture.runAsync(
        task,
        run -> {
          Thread thread = new Thread(run, "leasehold-" + job + "-" + candidate.getRole());
          thread.setDaemon(true);
          thread.start();
        });
  }

  /** Resigns leadership. The candidate itself may call this, and then does not wait for itself. */
  @Override
  public void close() {
    closer = Thread.currentThread();
    CompletableFuture<Void> closed = inThread("resign", leadership.join()::close);
    Term current = term;
    if (current == null || !current.notifier.equals(closer)) {
      closed.completeOnTimeout(null, CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS).join();
    }
  }

  private void publish(Consumer<LeaderEventPublisher> event) {
    LeaderEventPublisher publisher = initiator.publisher();
    if (publisher == null) {
      return;
    }
    try {
      event.accept(publisher);
    } catch (RuntimeException e) {
      LOG.warn("a listener of leadership for {} failed", candidate.getRole(), e);
    }
  }

  /** One term of leadership. */
  private final class Term implements Context {
    private final Hold hold;
    final Thread notifier = Thread.currentThread();
    private final Thread worker = new Thread(this::lead, "leasehold-leader-" + candidate.getRole());
    private volatile boolean isOver;

    /** Whether the leadership was revoked while the worker still ran. */
    private volatile boolean isRevokedUnderWork;

    Term(Hold hold) {
      this.hold = hold;
    }

    /** Runs on the notifier thread, until the lease is at risk or the term is given up. */
    void runUntil(CompletableFuture<Void> stop) {
      term = this;
      worker.start();
      stop.join();
      revoke();
      boolean unused = hasEndedWithin(ttl);
    }

    /** Runs on the worker thread. */
    private void lead() {
      boolean hasReturned = false;
      try {
        candidate.onGranted(this);
        hasReturned = true;
        if (!isOver) {
          publish(to -> to.publishOnGranted(initiator, this, getRole()));
          if (isRevokedUnderWork && (term == null || equals(term))) {
            // Listeners have gone on starting the leader's work after they were told to stop it.
            Thread.interrupted();
            publish(to -> to.publishOnRevoked(initiator, this, getRole()));
          }
        }
      } catch (InterruptedException e) {
        LOG.debug("the candidate for {} has ended its work", getRole());
      } catch (RuntimeException e) {
        LOG.warn("the candidate for {} failed as a leader, and gives it up", getRole(), e);
      } finally {
        if (!hasReturned) {
          this.yield();
        }
      }
    }

    /** Ends the leadership. Runs on the notifier thread. */
    private void revoke() {
      isOver = true;
      if (!worker.equals(closer)) {
        worker.interrupt();
      }
      isRevokedUnderWork = !hasEndedWithin(REACTION);
      try {
        candidate.onRevoked(this);
      } catch (RuntimeException e) {
        LOG.warn("the candidate for {} failed when its leadership ended", getRole(), e);
      }
      publish(to -> to.publishOnRevoked(initiator, this, getRole()));
    }

    /** Waits for the worker; also true if the worker is itself waiting for this call. */
    boolean hasEndedWithin(Duration most) {
      if (worker.equals(closer)) {
        return true;
      }
      try {
        worker.join(most.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return !worker.isAlive();
    }

    @Override
    public boolean isLeader() {
      return !isOver && hold.isHeld();
    }

    @Override
    public void yield() {
      if (!isOver) {
        hold.release();
      }
    }

    @Override
    public String getRole() {
      return candidate.getRole();
    }

    @Override
    public String toString() {
      return "leadership of " + candidate.getId() + " for " + candidate.getRole();
    }
  }
}
