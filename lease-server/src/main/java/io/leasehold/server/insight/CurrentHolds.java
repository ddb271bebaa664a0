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
  /** Maximum keys scanned for one name among many. */
  private static final int VISITED_MAX = 10_000;

  /** Maximum reported length of a current value: enough for a URL or a small JSON object. */
  private static final int VALUE_BYTES_MAX = 256;

  private static final Comparator<LeaseHold> BY_TOKEN = Comparator.comparingLong(LeaseHold::token);

  private final LeaseTable leases;

  CurrentHolds(LeaseTable leases) {
    this.leases = leases;
  }

  /**
   * The holders and waiters of a name, in queue order.
   *
   * @param isComplete whether all keys below the name were read
   */
  record Queue(List<LeaseHold> holds, boolean isComplete) {}

  /** Returns the holders and waiters of a name, in queue order. */
  List<LeaseHold> ofName(KeyReadTransaction view, ByteArray name, Predicate<LeaseHold> isVisible) {
    return ofName(view, name, isVisible, VISITED_MAX).holds();
  }

  /** Finds the holders and waiters of a name among a limited number of keys. */
  Queue ofName(
      KeyReadTransaction view, ByteArray name, Predicate<LeaseHold> isVisible, int keysMax) {
    List<LeaseHold> found = new ArrayList<>();
    VersionedKeyValue self = view.get(name, view.revision());
    if (self != null && self.leaseId() != 0) {
      found.add(held(self, 0));
    }
    int[] left = {keysMax};
    view.forEach(
        below(name),
        view.revision(),
        keyValue -> {
          if (left[0]-- > 0 && keyValue.leaseId() != 0) {
            LeaseHold held = held(keyValue, 0);
            if (roleOf(held).name().equals(name)) {
              found.add(held);
            }
          }
          return left[0] >= 0;
        });
    found.removeIf(isVisible.negate());
    found.sort(BY_TOKEN);
    return new Queue(found, left[0] >= 0);
  }

  /** Returns the range of the keys below a name. */
  static KeyBounds below(ByteArray name) {
    byte[] prefix = Arrays.copyOf(name.array(), name.length() + 1);
    prefix[name.length()] = '/';
    return KeyBounds.prefix(ByteArray.wrap(prefix));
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

  private LeaseHold held(VersionedKeyValue keyValue, long sinceMillis) {
    ByteArray value = keyValue.value();
    boolean isCut = value.length() > VALUE_BYTES_MAX;
    return new LeaseHold(
        keyValue.leaseId(),
        holderOf(keyValue.leaseId()),
        new Attachment(
            keyValue.key(),
            keyValue.createRevision(),
            sinceMillis,
            isCut ? ByteArray.wrap(Arrays.copyOf(value.array(), VALUE_BYTES_MAX)) : value),
        isCut);
  }

  /**
   * Returns the hold with its key's current value; the record has the value at the time of
   * attachment.
   */
  LeaseHold withValue(KeyReadTransaction view, LeaseHold held) {
    VersionedKeyValue now =
        held.key().key().isEmpty() ? null : view.get(held.key().key(), view.revision());
    return now == null ? held : held(now, held.key().sinceMillis());
  }

  /** Returns the hold with its start time, if recorded. */
  static LeaseHold withTime(KeyReadTransaction view, LeaseHold held) {
    Attachment now = held.key();
    long sinceMillis = view.attachment(held.leaseId(), now.key()).sinceMillis();
    return new LeaseHold(
        held.leaseId(),
        held.holder(),
        new Attachment(now.key(), now.createRevision(), sinceMillis, now.value()),
        held.isValueCut());
  }

  /**
   * Returns the hold of an attachment record. A key attached before cluster version 3 has an empty
   * record, and is read.
   */
  LeaseHold recorded(KeyReadTransaction view, long leaseId, Attachment attachment) {
    LeaseHold held = new LeaseHold(leaseId, holderOf(leaseId), attachment);
    return attachment.isDescribed() ? held : withValue(view, held);
  }
}
