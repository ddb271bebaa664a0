package io.leasehold.raft.storage.keys;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists ended leases whose keys may not be deleted on disk yet. IDs are unique: an ended lease's
 * keys are cleaned up before its ID is reused. Immutable.
 */
public final class EndedLeases {
  /**
   * The maximum number of leases awaiting cleanup. Each adds 16 bytes to every commit and to the
   * first read after it, a few microseconds in total. Beyond this, keys are deleted immediately,
   * which produces the same final rows.
   */
  static final int PENDING_MAX = 512;

  public static final EndedLeases NONE = new EndedLeases(List.of());

  /** Up to this size, a linear scan is faster than building a map. */
  private static final int LOOKED_AT_MAX = 8;

  private final List<EndedLease> inOrder;

  private final boolean hasLeases;

  /**
   * The index by ID. Built only when a caller checks many keys, which might not happen before the
   * next commit.
   */
  private volatile @Nullable Map<Long, EndedLease> byId;

  private EndedLeases(List<EndedLease> inOrder) {
    this.inOrder = inOrder;
    this.hasLeases = inOrder.stream().anyMatch(lease -> !lease.isRange());
  }

  /**
   * @param inOrder in order of revisions
   */
  static EndedLeases of(Collection<EndedLease> inOrder) {
    return inOrder.isEmpty() ? NONE : new EndedLeases(List.copyOf(inOrder));
  }

  /** Returns them in order of revisions. */
  List<EndedLease> inOrder() {
    return inOrder;
  }

  boolean isEmpty() {
    return inOrder.isEmpty();
  }

  /**
   * Returns whether the list has leases, not only range deletions, so that rows of deleted keys
   * remain.
   */
  boolean hasLeases() {
    return hasLeases;
  }

  /** Returns whether a lease ended after a revision. */
  boolean hasLeasesAfter(long revision) {
    return hasLeases
        && inOrder.stream().anyMatch(lease -> !lease.isRange() && lease.revision() > revision);
  }

  int size() {
    return inOrder.size();
  }

  /** Returns this list plus a lease that ended later. */
  EndedLeases with(EndedLease last) {
    List<EndedLease> more = new ArrayList<>(inOrder.size() + 1);
    more.addAll(inOrder);
    more.add(last);
    return of(more);
  }

  /** Returns this list without the leases that are cleaned up. */
  EndedLeases without(Set<EndedLease> cleaned) {
    if (inOrder.isEmpty() || cleaned.isEmpty()) {
      return this; // as nearly always
    }
    List<EndedLease> rest = inOrder.stream().filter(lease -> !cleaned.contains(lease)).toList();
    return rest.size() == inOrder.size() ? this : of(rest);
  }

  /** Returns the lease with an ID, or null. A linear scan, for infrequent lookups. */
  @Nullable EndedLease find(long leaseId) {
    for (EndedLease lease : inOrder) {
      if (lease.leaseId() == leaseId) {
        return lease;
      }
    }
    return null;
  }

  /** As {@link #find}, for each key of many. */
  @Nullable EndedLease leaseOf(long keyLeaseId) {
    if (keyLeaseId == 0 || inOrder.isEmpty()) {
      return null;
    }
    if (inOrder.size() <= LOOKED_AT_MAX) {
      return find(keyLeaseId);
    }
    Map<Long, EndedLease> table = byId;
    if (table == null) {
      table = new HashMap<>(inOrder.size() * 2);
      for (EndedLease lease : inOrder) {
        table.put(lease.leaseId(), lease);
      }
      byId = table;
    }
    return table.get(keyLeaseId);
  }

  /** As {@link EndedLease#took}, of any of them. */
  boolean took(long keyLeaseId, long modRevision, long atRevision) {
    EndedLease lease = leaseOf(keyLeaseId);
    return lease != null && lease.took(keyLeaseId, modRevision, atRevision);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EndedLeases leases && inOrder.equals(leases.inOrder);
  }

  @Override
  public int hashCode() {
    return inOrder.hashCode();
  }

  @Override
  public String toString() {
    return inOrder.toString();
  }
}
