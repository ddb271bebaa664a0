package io.leasehold.client;

import java.time.Duration;

/**
 * Describes a renewal or state change of a lease, delivered to a {@link LeaseListener}.
 *
 * <p>More kinds will be added: handle unknown ones in a default branch.
 */
public sealed interface LeaseEvent {
  /** Returns the lease's ID. */
  long leaseId();

  /** A renewal succeeded. These events are dropped when the listener is slow. */
  record Renewed(long leaseId, Duration ttl) implements LeaseEvent {}

  /** The lease is {@link LeaseState#AT_RISK}, and lost after the time that is left. */
  record AtRisk(long leaseId, Duration left) implements LeaseEvent {}

  /** The lease was at risk and is {@link LeaseState#ALIVE} again. */
  record Recovered(long leaseId) implements LeaseEvent {}

  /** A session that lost its lease has a new one. */
  record Granted(long leaseId) implements LeaseEvent {}

  /** The lease is {@link LeaseState#LOST}; the last event of this lease. */
  record Lost(long leaseId, LossReason reason) implements LeaseEvent {}
}
