package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the free name or the lease that a search text is exactly. Reads the disk; any thread. */
final class ExactSubjects {
  private final LeaseTable leases;
  private final CurrentKeys present;
  private final EndedKeys past;

  ExactSubjects(LeaseTable leases, EndedKeys past) {
    this.leases = leases;
    this.present = new CurrentKeys(leases);
    this.past = past;
  }

  /** Returns null if the text is neither, or if the user may not know of it. */
  HoldsResponse.@Nullable Subject find(KeyReadTransaction view, ListingFilter filter, String text) {
    Visibility visibility = filter.visibility();
    Set<Long> leaseIds = new HoldSearch(text).leaseIds();
    for (long leaseId : leaseIds) {
      Lease lease = leases.get(leaseId);
      if (lease != null
          && (visibility.isOwn(lease.holder())
              || visibility.isVisible(present.ofLease(view, lease, 1).get(0)))) {
        return ofLease(leaseId).build();
      }
    }
    ByteArray name = ByteArray.utf8(text);
    CurrentKeys.Keys now =
        present.ofName(view, name, visibility::isVisible, CurrentKeys.VISITED_MAX);
    if (!now.rivals().isEmpty()) {
      return null;
    }
    Predicate<KeyRole> isFreeName =
        role ->
            role.name().equals(name)
                && filter.wants(role.kind())
                && (role.isRival() || now.instances().isEmpty());
    LeasedKey.End end =
        past.latest(
            leased ->
                (isFreeName.test(leased.role()) || leaseIds.contains(leased.leaseId()))
                    && visibility.isVisible(leased));
    if (end == null) {
      return null;
    }
    KeyRole role = end.leased().role();
    HoldsResponse.Subject.Builder subject =
        isFreeName.test(role)
            ? HoldsResponse.Subject.newBuilder().setSubject(text).setKind(role.kind())
            : ofLease(end.leased().leaseId());
    return subject.setEndedMillis(end.millis()).build();
  }

  private static HoldsResponse.Subject.Builder ofLease(long leaseId) {
    return HoldsResponse.Subject.newBuilder().setSubject(LeasedKey.idOf(leaseId)).setIsLease(true);
  }
}
