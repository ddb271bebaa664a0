package io.leasehold.server.insight;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the current holders and waiters of a lock, election or service, or the keys of a lease, in
 * a view of the keys. Any thread.
 */
final class CurrentHolds {
  /** Maximum keys scanned for one name. */
  private static final int VISITED_MAX = 10_000;

  private static final Comparator<LeaseHold> BY_TOKEN = Comparator.comparingLong(LeaseHold::token);

  private final LeaseTable leases;

  CurrentHolds(LeaseTable leases) {
    this.leases = leases;
  }

  /** Returns the holders and waiters of a name, in queue order. */
  List<LeaseHold> ofName(KeyReadTransaction view, ByteArray name, Predicate<LeaseHold> isVisible) {
    List<LeaseHold> found = new ArrayList<>();
    VersionedKeyValue self = view.get(name, view.revision());
    if (self != null && self.leaseId() != 0) {
      found.add(held(self));
    }
    int[] left = {VISITED_MAX};
    ByteArray below = ByteArray.wrap(Arrays.copyOf(name.array(), name.length() + 1));
    below.array()[name.length()] = '/';
    view.forEach(
        KeyBounds.prefix(below),
        view.revision(),
        keyValue -> {
          if (keyValue.leaseId() != 0) {
            LeaseHold held = held(keyValue);
            if (roleOf(held).name().equals(name)) {
              found.add(held);
            }
          }
          return --left[0] > 0;
        });
    found.removeIf(isVisible.negate());
    found.sort(BY_TOKEN);
    return found;
  }

  /** Returns the keys of a lease, or the lease itself if it has none. */
  List<LeaseHold> ofLease(KeyReadTransaction view, Lease lease, int most) {
    List<LeaseHold> found = new ArrayList<>();
    view.forEachAttachment(
        lease.id(),
        attachment -> {
          found.add(new LeaseHold(lease.id(), lease.holder(), attachment));
          return found.size() < most;
        });
    if (found.isEmpty()) {
      found.add(new LeaseHold(lease.id(), lease.holder(), LeaseHold.NO_KEY));
    }
    return found;
  }

  static KeyRole roleOf(LeaseHold held) {
    return KeyRole.of(held.key().key(), held.leaseId(), held.key().value());
  }

  Holder holderOf(long leaseId) {
    Lease lease = leases.get(leaseId);
    return lease == null ? Holder.UNKNOWN : lease.holder();
  }

  private LeaseHold held(VersionedKeyValue keyValue) {
    return new LeaseHold(
        keyValue.leaseId(), holderOf(keyValue.leaseId()), Attachment.of(keyValue, 0));
  }

  /** Returns the hold with its start time, if recorded. */
  static LeaseHold withTime(KeyReadTransaction view, LeaseHold held) {
    Attachment[] found = {held.key()};
    int[] left = {VISITED_MAX};
    view.forEachAttachment(
        held.leaseId(),
        attachment -> {
          boolean isIt = attachment.key().equals(held.key().key());
          if (isIt) {
            Attachment now = held.key();
            found[0] =
                new Attachment(
                    now.key(), now.createRevision(), attachment.sinceMillis(), now.value());
          }
          return !isIt && --left[0] > 0;
        });
    return new LeaseHold(held.leaseId(), held.holder(), found[0]);
  }
}
