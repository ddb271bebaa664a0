package io.leasehold.spring.integration;

import io.leasehold.client.LeaseClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * Campaigns for a candidate while the application runs, and publishes {@link OnGrantedEvent} and
 * {@link OnRevokedEvent}.
 *
 * <p>Leadership is revoked as soon as its lease is at risk, a third of the TTL before another can
 * lead. A thread that is still in {@link Candidate#onGranted} is interrupted then.
 *
 * <p>Candidates of one role, in all processes with the same prefix, share one election. Waiting for
 * leadership causes no events. Supports Spring Integration 6.5 and 7. Thread-safe.
 */
public final class LeaseLeaderInitiator
    implements SmartLifecycle, DisposableBean, ApplicationEventPublisherAware {
  private static final String PREFIX = "leaders/";
  private static final Duration TTL = Duration.ofSeconds(10);

  /** The phase of Spring Integration's own initiators: late to start, and early to stop. */
  private static final int PHASE = Integer.MAX_VALUE - 1000;

  private final LeaseClient client;
  private final Candidate candidate;
  private final String prefix;
  private final Duration ttl;
  private final Object lifecycle = new Object();
  private volatile @Nullable LeaderEventPublisher publisher;
  private volatile boolean isAutoStartup = true;
  private volatile int phase = PHASE;

  /** The candidacy while this runs. Written under {@link #lifecycle}. */
  private volatile @Nullable Candidacy candidacy;

  /** Prepares a candidate for an election whose name begins with {@code leaders/}. */
  public LeaseLeaderInitiator(LeaseClient client, Candidate candidate) {
    this(client, candidate, PREFIX, TTL);
  }

  /**
   * Prepares a candidate.
   *
   * @param prefix precedes the role in the election's name in the cluster
   * @param ttl the maximum time until another candidate leads after this process dies
   */
  public LeaseLeaderInitiator(
      LeaseClient client, Candidate candidate, String prefix, Duration ttl) {
    this.client = client;
    this.candidate = candidate;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  /** Sets the event publisher; the application context by default. */
  public void setLeaderEventPublisher(LeaderEventPublisher eventPublisher) {
    publisher = eventPublisher;
  }

  @Override
  public void setApplicationEventPublisher(ApplicationEventPublisher eventPublisher) {
    if (publisher == null) {
      publisher = new DefaultLeaderEventPublisher(eventPublisher);
    }
  }

  /**
   * Sets whether the candidate campaigns as soon as the application has started; true if not set.
   */
  public void setAutoStartup(boolean isAutomatic) {
    isAutoStartup = isAutomatic;
  }

  @Override
  public boolean isAutoStartup() {
    return isAutoStartup;
  }

  /** Sets the phase in which this is started and stopped. */
  public void setPhase(int lifecyclePhase) {
    phase = lifecyclePhase;
  }

  @Override
  public int getPhase() {
    return phase;
  }

  /** Starts campaigning. Does not wait for the cluster. */
  @Override
  public void start() {
    synchronized (lifecycle) {
      if (candidacy == null) {
        Candidacy begun = new Candidacy(this, candidate, ttl);
        begun.stand(client, prefix + candidate.getRole());
        candidacy = begun;
      }
    }
  }

  /**
   * Stops campaigning and resigns leadership. Returns once the resulting events are published and
   * another candidate can lead, or after 15 s at most.
   */
  @Override
  public void stop() {
    Candidacy ended;
    synchronized (lifecycle) {
      ended = candidacy;
      candidacy = null;
    }
    if (ended != null) {
      ended.close();
    }
  }

  @Override
  public void destroy() {
    stop();
  }

  @Override
  public boolean isRunning() {
    return candidacy != null;
  }

  /**
   * Returns the current leadership context, which reports whether the candidate leads and lets it
   * yield.
   */
  public Context getContext() {
    Candidacy running = candidacy;
    return running == null ? new NoLeadership(candidate.getRole()) : running.context();
  }

  @Nullable LeaderEventPublisher publisher() {
    return publisher;
  }

  /** Is the context while there is no leadership. */
  record NoLeadership(String role) implements Context {
    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public String getRole() {
      return role;
    }
  }
}
