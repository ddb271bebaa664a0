package io.leasehold.spring.integration;

import io.leasehold.client.ElectionEvent;
import io.leasehold.client.ElectionEvent.AtRisk;
import io.leasehold.client.ElectionEvent.Deposed;
import io.leasehold.client.ElectionEvent.Elected;
import io.leasehold.client.LeaderElection;
import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
 * <p>The election's listener thread begins and ends each leadership. Each has its own thread for
 * {@link Candidate#onGranted}, which may do the leader's work.
 */
@SuppressWarnings("deprecation") // Spring Integration needs the events of a campaign.
final class Candidacy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  /** For how long a candidate may react to its interrupt before leadership is revoked anyway. */
  private static final Duration REACTION = Duration.ofMillis(250);

  private final LeaseLeaderInitiator initiator;
  private final Candidate candidate;
  private final Duration ttl;
  private final CompletableFuture<LeaderElection> election = new CompletableFuture<>();

  /** Written by the election's listener thread. */
  private volatile @Nullable Term term;

  /** The thread that closes this. */
  private volatile @Nullable Thread closer;

  Candidacy(LeaseLeaderInitiator initiator, Candidate candidate, Duration ttl) {
    this.initiator = initiator;
    this.candidate = candidate;
    this.ttl = ttl;
  }

  void stand(LeaseClient client, String name) {
    election.complete(client.campaign(name, candidate.getId(), ttl, this::on));
  }

  Context context() {
    Term current = term;
    return current == null ? new LeaseLeaderInitiator.NoLeadership(candidate.getRole()) : current;
  }

  /** Runs on the election's listener thread. */
  private void on(ElectionEvent event) {
    Term current = term;
    if (event instanceof Elected) {
      Term begun = new Term();
      term = begun;
      begun.worker.start();
    } else if (current == null) {
      LOG.trace("{} tells nothing to one who does not lead", event);
    } else if (event instanceof AtRisk) {
      current.revoke();
      // Once revoked here, leadership passes to another candidate, even if the lease recovers.
      election.join().resign();
    } else if (event instanceof Deposed) {
      current.revoke();
      term = null;
      // Another candidate leads when this returns.
      if (!current.hasEndedWithin(ttl)) {
        LOG.warn("the candidate for {} still works after its term", candidate.getRole());
      }
    }
  }

  /** Resigns leadership. The candidate itself may call this, and then does not wait for itself. */
  @Override
  public void close() {
    closer = Thread.currentThread();
    election.join().close();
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
    final Thread worker = new Thread(this::lead, "leasehold-leader-" + candidate.getRole());
    private volatile boolean isOver;

    /** Whether the leadership was revoked while the worker still ran. */
    private volatile boolean isRevokedUnderWork;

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

    /** Ends the leadership, once. Runs on the election's listener thread. */
    void revoke() {
      if (isOver) {
        return;
      }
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
      return !isOver && election.join().isLeader();
    }

    @Override
    public void yield() {
      if (!isOver) {
        election.join().resign();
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
