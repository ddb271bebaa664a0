package io.leasehold.server.insight.holders;

import io.leasehold.core.auth.User;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.proto.v1.MemberEndingSoonResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/** Finds the leases that expire soonest, in one pass over the leader's lease table. Stateless. */
public final class ExpiringLeaseFinder {
  /** A lease with less than this fraction of its TTL left has missed renewals. */
  private static final int AT_RISK_PART = 3;

  /** How far ahead leases are counted. */
  static final int SECONDS_MAX = 60;

  private static final Comparator<Ending> SOONEST =
      Comparator.comparingLong(Ending::remainingMillis);

  private ExpiringLeaseFinder() {}

  record Ending(long leaseId, long remainingMillis) {}

  /** Answers a member's query on the leader's lease table. */
  public static MemberEndingSoonResponse answer(
      LeaseTable leases, long nowNanos, MemberEndingSoonRequest request) {
    MemberEndingSoonResponse.Builder response = MemberEndingSoonResponse.newBuilder();
    if (request.getLimit() > 0) {
      find(leases, nowNanos, request, response);
    }
    if (request.getSeconds() > 0) {
      for (int count : due(leases, nowNanos, Math.min(request.getSeconds(), SECONDS_MAX))) {
        response.addDuePerSecond(count);
      }
    }
    return response.build();
  }

  /** Returns whether a lease has so little time left that it has missed renewals. */
  static boolean isAtRisk(long remainingMillis, long ttlMillis) {
    return remainingMillis < ttlMillis / AT_RISK_PART;
  }

  /** Counts the leases that end in each of the next seconds. */
  static int[] due(LeaseTable leases, long nowNanos, int seconds) {
    int[] due = new int[seconds];
    leases.forEach(
        lease -> {
          long word = lease.word();
          long second = Math.max(0, Lease.deadlineNanos(word) - nowNanos) / 1_000_000_000;
          if (Lease.isScheduled(word) && second < seconds) {
            due[(int) second]++;
          }
        });
    return due;
  }

  /**
   * Adds the requested leases and their total to a response.
   *
   * @param nowNanos current time on the lease clock
   */
  private static void find(
      LeaseTable leases,
      long nowNanos,
      MemberEndingSoonRequest request,
      MemberEndingSoonResponse.Builder response) {
    int limit = request.getLimit();
    Set<Long> also = Set.copyOf(request.getAlsoLeaseIdsList());
    PriorityQueue<Ending> soonest = new PriorityQueue<>(SOONEST.reversed());
    List<Ending> found = new ArrayList<>();
    leases.forEach(
        lease -> {
          if (request.getOwner() != User.NO_ID && lease.owner() != request.getOwner()) {
            return;
          }
          response.setTotal(response.getTotal() + 1);
          long word = lease.word();
          if (!Lease.isScheduled(word)) {
            // A new leader has not computed all deadlines yet.
            response.setMore(response.getMore() || Lease.isInherited(word));
            return;
          }
          long left = Math.max(0, Lease.deadlineNanos(word) - nowNanos) / 1_000_000;
          if (!also.isEmpty() && also.contains(lease.id())) {
            found.add(new Ending(lease.id(), left));
          } else if (!request.getAtRisk() || isAtRisk(left, lease.ttlMillis())) {
            if (soonest.size() == limit) {
              response.setMore(true);
              if (left >= soonest.element().remainingMillis()) {
                return;
              }
              soonest.remove();
            }
            soonest.add(new Ending(lease.id(), left));
          }
        });
    found.addAll(soonest);
    found.sort(SOONEST);
    found.forEach(
        ending ->
            response.addLeaseIds(ending.leaseId()).addRemainingMillis(ending.remainingMillis()));
  }
}
