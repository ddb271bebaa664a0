package io.leasehold.client;

import java.time.Duration;

/** Takes part in elections, and observes their leaders. {@link LeaseClient} implements it. */
public interface ElectionOperations {
  /**
   * Runs work whenever this process leads an election, and returns at once. The TTL is 10 seconds,
   * and observers see the client's name. See {@link #lead(String, LeadOptions, HeldTask)} for
   * details.
   */
  default Leadership lead(String name, HeldTask<Exception> work) {
    return lead(name, LeadOptions.defaults(), work);
  }

  /**
   * Campaigns in an election, and runs work each time this process leads, until the result is
   * closed. Returns at once, and keeps trying through outages.
   *
   * <p>The work must stop when the leadership is at risk, or a hand-over is requested: its thread
   * is interrupted, and {@link Hold#requireHeld} fails. The candidate resigns only after the work
   * has ended. If the work returns or throws by itself, the candidate logs that, resigns, and
   * campaigns again after 1 to 10 seconds.
   */
  Leadership lead(String name, LeadOptions options, HeldTask<Exception> work);

  /**
   * Campaigns in an election repeatedly until the result is closed. Returns at once. If the cluster
   * is unreachable, the candidate logs that and keeps trying.
   *
   * <p>The listener must start and stop the leader's work.
   *
   * @param name the election's name, the same for all candidates; it must not be a lock's name,
   *     because the two would exclude each other
   * @param value what observers see while this candidate leads
   * @param ttl the maximum time until another candidate leads if this process dies
   * @throws IllegalArgumentException if the TTL is not positive
   * @deprecated Use {@link #lead}, which starts and stops the work.
   */
  @Deprecated(since = "0.6")
  @SuppressWarnings("InlineMeSuggester")
  default LeaderElection campaign(
      String name, String value, Duration ttl, ElectionListener listener) {
    return campaign(name, value, ttl, Priority.NONE, listener);
  }

  /**
   * Campaigns like {@link #campaign(String, String, Duration, ElectionListener)}, and asks a leader
   * of lower priority to hand over. On etcd, the client logs that the priority has no effect.
   *
   * @deprecated Use {@link #lead}, which starts and stops the work.
   */
  @Deprecated(since = "0.6")
  LeaderElection campaign(
      String name, String value, Duration ttl, Priority priority, ElectionListener listener);

  /**
   * Observes the leader of an election without campaigning. Waits until the current leader is
   * known.
   *
   * @throws LeaseholdException if the leader cannot be read
   */
  LeaderView observe(String name, LeaderListener listener);
}
