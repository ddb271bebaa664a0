package io.leasehold.server.insight;

import io.leasehold.core.auth.User;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.proto.v1.MemberEndingSoonResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Finds the leases that expire soonest, in one pass over the leader's lease table. Stateless. */
final class ExpiringLeaseFinder {
  /** A lease with less than this fraction of its TTL left has missed renewals. */
  private static final int AT_RISK_PART = 3;

  /** How far ahead leases are counted. */
  static final int SECONDS_MAX = 60;

  private static final Comparator<Ending> SOONEST =
      Comparator.comparingLong(Ending::remainingMillis);

  private ExpiringLeaseFinder() {}

  record Ending(long leaseId, long remainingMillis) {}

  /** Answers a member's query on the leader's lease table. */
  static MemberEndingSoonResponse answer(
      LeaseTable leases, long nowNanos, MemberEndingSoonRequest request) {
    MemberEndingSoonResponse.Builder response = MemberEndingSoonResponse.newBuilder();
    if (request.getLimit() > 0) {
      find(leases, nowNanos, request)
          .forEach(
              ending ->
                  response
                      .addLeaseIds(ending.leaseId())
                      .addRemainingMillis(ending.remainingMillis()));
    }
    if (request.getSeconds() > 0) {
      for (int count : due(leases, nowNanos, Math.min(request.getSeconds(), SECONDS_MAX))) {
        response.addDuePerSecond(count);
      }
    }
    return response.build();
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
   * Finds up to the given number of leases.
   *
   * @param nowNanos current time on the lease clock
   */
  private static List<Ending> find(
      LeaseTable leases, long nowNanos, MemberEndingSoonRequest request) {
    int limit = request.getLimit();
    long owner = request.getOwner();
    PriorityQueue<Ending> soonest = new PriorityQueue<>(SOONEST.reversed());
    leases.forEach(
        lease -> {
          long word = lease.word();
          if (!Lease.isScheduled(word) || (owner != User.NO_ID && lease.owner() != owner)) {
            return;
          }
          long left = Math.max(0, Lease.deadlineNanos(word) - nowNanos) / 1_000_000;
          boolean isWanted = !request.getAtRisk() || left * AT_RISK_PART < lease.ttlMillis();
          if (isWanted && (soonest.size() < limit || left < soonest.element().remainingMillis())) {
            soonest.add(new Ending(lease.id(), left));
            if (soonest.size() > limit) {
              soonest.remove();
            }
          }
        });
    List<Ending> inOrder = new ArrayList<>(soonest);
    Collections.sort(inOrder, SOONEST);
    return inOrder;
  }
}
