package io.leasehold.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Queries the cluster's members, leader, health and alarms. Uses the configured endpoints, so
 * configure every member to get a report on each.
 *
 * <p>Each request has an asynchronous and a blocking form. On failure, the future completes with a
 * {@link LeaseholdException} and the blocking form throws it.
 *
 * <p>Only the client implements this: methods will be added.
 */
public interface Cluster {
  /** Lists the members in the cluster's committed configuration. */
  CompletableFuture<List<ClusterMember>> membersAsync();

  /** Lists the members in the cluster's committed configuration. */
  List<ClusterMember> members();

  /** Finds the leader; empty if there is none. */
  CompletableFuture<Optional<ClusterMember>> leaderAsync();

  /** Finds the leader; empty if there is none. */
  Optional<ClusterMember> leader();

  /**
   * Queries the status of all endpoints concurrently; the reports are in endpoint order. An
   * unresponsive endpoint never fails the call: its report gives the reason.
   */
  CompletableFuture<List<EndpointReport>> reportsAsync();

  /** Queries the status of all endpoints. This is the blocking form of {@link #reportsAsync}. */
  List<EndpointReport> reports();

  /** Lists the alarms that are raised. */
  CompletableFuture<List<ClusterAlarm>> alarmsAsync();

  /** Lists the alarms that are raised. */
  List<ClusterAlarm> alarms();
}
