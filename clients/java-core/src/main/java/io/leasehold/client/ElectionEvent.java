package io.leasehold.client;

import java.time.Duration;

/**
 * Describes a change in a candidate's leadership, delivered to an {@link ElectionListener}.
 *
 * <p>More kinds will be added: handle unknown ones in a default branch.
 */
public sealed interface ElectionEvent {
  /** This candidate leads; the token is larger than that of every leader before it. */
  record Elected(long fencingToken) implements ElectionEvent {}

  /** Renewals get no response. Unless that changes, leadership ends after the remaining time. */
  record AtRisk(Duration left) implements ElectionEvent {}

  /** Leadership was at risk and is safe again. */
  record Recovered() implements ElectionEvent {}

  /** This candidate is no longer leader. It campaigns again unless it was closed. */
  record Deposed(String reason) implements ElectionEvent {}
}
