package io.leasehold.server.insight.holders;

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
public final class CurrentKeys {
  /** Maximum keys scanned for one name among many. */
  private static final int VISITED_MAX = 10_000;

  /** Maximum reported length of a current value: enough for a URL or a small JSON object. */
  private static final int VALUE_BYTES_MAX = 256;

  private static final Comparator<LeasedKey> BY_TOKEN = Comparator.comparingLong(LeasedKey::token);

  private final LeaseTable leases;

  public CurrentKeys(LeaseTable leases) {
    this.leases = leases;
  }

  /**
   * The holders and waiters of a name, in queue order.
   *
   * @param isComplete whether all keys below the name were read
   */
  record Queue(List<LeasedKey> keys, boolean isComplete) {}

  /** Returns the holders and waiters of a name, in queue order. */
  public List<LeasedKey> ofName(
      KeyReadTransaction view, ByteArray name, Predicate<LeasedKey> isVisible) {
    return ofName(view, name, isVisible, VISITED_MAX).keys();
  }

  /** Finds the holders and waiters of a name among a limited number of keys. */
  Queue ofName(
      KeyReadTransaction view, ByteArray name, Predicate<LeasedKey> isVisible, int keysMax) {
    List<LeasedKey> found = new ArrayList<>();
    VersionedKeyValue self = view.get(name, view.revision());
    if (self != null && self.leaseId() != 0) {
      found.add(leased(self, 0));
    }
    int[] left = {keysMax};
    view.forEach(
        below(name),
        view.revision(),
        keyValue -> {
          if (left[0]-- > 0 && keyValue.leaseId() != 0) {
            LeasedKey leased = leased(keyValue, 0);
            if (roleOf(leased).name().equals(name)) {
              found.add(leased);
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
  List<LeasedKey> ofLease(KeyReadTransaction view, Lease lease, int most) {
    List<LeasedKey> found = new ArrayList<>();
    view.forEachAttachment(
        lease.id(),
        attachment -> {
          found.add(new LeasedKey(lease.id(), lease.holder(), attachment));
          return found.size() < most;
        });
    if (found.isEmpty()) {
      found.add(new LeasedKey(lease.id(), lease.holder(), LeasedKey.NO_KEY));
    }
    return found;
  }

  public static KeyRole roleOf(LeasedKey leased) {
    return KeyRole.of(leased.key().key(), leased.leaseId(), leased.key().value());
  }

  Holder holderOf(long leaseId) {
    Lease lease = leases.get(leaseId);
    return lease == null ? Holder.UNKNOWN : lease.holder();
  }

  private LeasedKey leased(VersionedKeyValue keyValue, long sinceMillis) {
    ByteArray value = keyValue.value();
    boolean isCut = value.length() > VALUE_BYTES_MAX;
    return new LeasedKey(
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
   * Returns the leased key with its current value; the record has the value at the time of
   * attachment.
   */
  LeasedKey withValue(KeyReadTransaction view, LeasedKey leased) {
    VersionedKeyValue now =
        leased.key().key().isEmpty() ? null : view.get(leased.key().key(), view.revision());
    return now == null ? leased : leased(now, leased.key().sinceMillis());
  }

  /** Returns the leased key with its start time, if recorded. */
  static LeasedKey withTime(KeyReadTransaction view, LeasedKey leased) {
    Attachment now = leased.key();
    long sinceMillis = view.attachment(leased.leaseId(), now.key()).sinceMillis();
    return new LeasedKey(
        leased.leaseId(),
        leased.holder(),
        new Attachment(now.key(), now.createRevision(), sinceMillis, now.value()),
        leased.isValueCut());
  }

  /**
   * Returns the leased key of an attachment record. A key attached before cluster version 3 has an
   * empty record, and is read.
   */
  LeasedKey recorded(KeyReadTransaction view, long leaseId, Attachment attachment) {
    LeasedKey leased = new LeasedKey(leaseId, holderOf(leaseId), attachment);
    return attachment.isDescribed() ? leased : withValue(view, leased);
  }
}
