package io.leasehold.server.route;

import io.leasehold.core.command.LoggedCommand;

/**
 * Defines the operations that only the leader can serve: renewals, TTL queries and log appends.
 * This member serves them itself, or sends them to another.
 *
 * <p>Any thread may call; nothing blocks. Failed requests may be retried on any member.
 */
public interface LeaderOperations {
  /**
   * Renews leases independently: some may be answered earlier than others.
   *
   * @param leaseIds must not be modified afterwards
   */
  void renew(long[] leaseIds, RenewalReply reply);

  /** Asks how much time a lease has left. */
  void remaining(long leaseId, Reply<TimeLeft> reply);

  /**
   * Appends a command to the log in {@code term} or not at all. {@link PendingCommands} finds the
   * outcome in the log, and is the only recipient of refusals.
   */
  void append(LoggedCommand command, long term);
}
