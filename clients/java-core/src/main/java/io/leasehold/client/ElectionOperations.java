package io.leasehold.client;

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
   *
   * @param name the election's name, the same for all candidates; it must not be a lock's name,
   *     because the two would exclude each other
   */
  Leadership lead(String name, LeadOptions options, HeldTask<Exception> work);

  /**
   * Observes the leader of an election without campaigning. Waits until the current leader is
   * known.
   *
   * @throws LeaseholdException if the leader cannot be read
   */
  LeaderView observe(String name, LeaderListener listener);
}
