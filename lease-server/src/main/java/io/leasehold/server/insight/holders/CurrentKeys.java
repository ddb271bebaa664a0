package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.ReplicatedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the current holders and waiters of a lock, election or service, or the keys of a lease, in
 * a view of the keys. Any thread.
 */
public final class CurrentKeys {
  /** Maximum keys scanned for one name among many. */
  static final int VISITED_MAX = 10_000;

  /** Maximum reported length of a current value: enough for a URL or a small JSON object. */
  private static final int VALUE_BYTES_MAX = 256;

  static final Comparator<LeasedKey> BY_TOKEN = Comparator.comparingLong(LeasedKey::token);

  private final LeaseTable leases;

  public CurrentKeys(LeaseTable leases) {
    this.leases = leases;
  }

  /**
   * The keys of a name.
   *
   * @param rivals its queue, in the order of the tokens
   * @param instances its other leased keys, in the same order
   * @param read how many keys below the name were read
   * @param isComplete whether those were all
   */
  record Keys(
      List<LeasedKey> rivals,
      List<LeasedKey> instances,
      ForeignKeys foreign,
      int read,
      boolean isComplete) {}

  /** Returns the holders and then the waiters of a name, with their states. */
  public List<LeasedKey> queueOf(KeyReadTransaction view, ByteArray name, ReplicatedState state) {
    Keys keys = ofName(view, name, any -> true, VISITED_MAX);
    return LockQueue.of(view, state, keys.rivals(), keys.foreign()).keys();
  }

  /** Returns whether a holder first waited for a key outside the queue, whose end has no record. */
  boolean wasBlocked(KeyReadTransaction view, LeasedKey holder, WaitRule rule) {
    return wasBlocked(view, holder, rule, LockQueue.waitsByRecipe(view, holder));
  }

  /** As above, also for a key that has ended. */
  boolean wasBlocked(KeyReadTransaction view, LeasedKey rival, WaitRule rule, boolean isRecipe) {
    if (!isRecipe && rule == WaitRule.ONE_QUEUE) {
      return false;
    }
    long revision = Math.max(rival.token(), view.compactedRevision());
    ForeignKeys then =
        ofName(view, revision, rival.role().name(), any -> false, VISITED_MAX).foreign();
    return then.blockerOf(rival, rule, any -> isRecipe) != null;
  }

  /** Finds the keys of a name among a limited number of keys. */
  Keys ofName(
      KeyReadTransaction view, ByteArray name, Predicate<LeasedKey> isVisible, int keysMax) {
    return ofName(view, view.revision(), name, isVisible, keysMax);
  }

  /** Finds the keys that a name had at a revision, which must not be compacted. */
  Keys ofName(
      KeyReadTransaction view,
      long revision,
      ByteArray name,
      Predicate<LeasedKey> isVisible,
      int keysMax) {
    List<LeasedKey> rivals = new ArrayList<>();
    List<LeasedKey> instances = new ArrayList<>();
    ForeignKeys foreign = new ForeignKeys(name);
    Consumer<VersionedKeyValue> add =
        one -> {
          LeasedKey leased = one.leaseId() == 0 ? null : leased(one, 0);
          boolean isOwn = leased != null && leased.role().name().equals(name);
          boolean isRival = leased != null && leased.role().isRival();
          if (leased != null && isOwn && isVisible.test(leased)) {
            (isRival ? rivals : instances).add(leased);
          }
          if (!(isOwn && isRival) && !one.key().equals(name)) {
            foreign.add(one, isRival);
          }
        };
    VersionedKeyValue self = view.get(name, revision);
    if (self != null) {
      add.accept(self);
    }
    int[] read = {0};
    view.forEach(
        below(name),
        revision,
        one -> {
          if (++read[0] <= keysMax) {
            add.accept(one);
          }
          return read[0] <= keysMax;
        });
    rivals.sort(BY_TOKEN);
    instances.sort(BY_TOKEN);
    return new Keys(rivals, instances, foreign, read[0], read[0] <= keysMax);
  }

  /** Returns a key; null if it does not exist or has no lease. */
  @Nullable LeasedKey ofKey(KeyReadTransaction view, ByteArray key) {
    VersionedKeyValue now = view.get(key, view.revision());
    return now == null || now.leaseId() == 0 ? null : leased(now, 0);
  }

  /** Returns the range of the keys below a name. */
  static KeyBounds below(ByteArray name) {
    return KeyBounds.prefix(name.plus("/"));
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

  private Holder holderOf(long leaseId) {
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
        isCut,
        KeyRole.of(keyValue),
        Hold.State.STATE_UNSPECIFIED,
        0);
  }

  /**
   * Returns the leased key with its current value; the record has the value at the time of
   * attachment.
   */
  LeasedKey withValue(KeyReadTransaction view, LeasedKey leased) {
    VersionedKeyValue now =
        leased.key().key().isEmpty() ? null : view.get(leased.key().key(), view.revision());
    return now == null
        ? leased
        : leased(now, leased.key().sinceMillis()).in(leased.state(), leased.acquiredMillis());
  }

  /** Returns the leased key with its start time, if recorded. */
  static LeasedKey withTime(KeyReadTransaction view, LeasedKey leased) {
    Attachment now = leased.key();
    long sinceMillis = view.attachment(leased.leaseId(), now.key()).sinceMillis();
    return new LeasedKey(
        leased.leaseId(),
        leased.holder(),
        new Attachment(now.key(), now.createRevision(), sinceMillis, now.value()),
        leased.isValueCut(),
        leased.role(),
        leased.state(),
        leased.acquiredMillis());
  }

  /**
   * Returns the leased key of an attachment record. The key itself is read if its role depends on
   * it, or if it was attached before cluster version 3 and so has an empty record.
   */
  LeasedKey recorded(KeyReadTransaction view, long leaseId, Attachment attachment) {
    KeyRole role = attachment.isDescribed() ? KeyRole.ofRecordIfCertain(leaseId, attachment) : null;
    return role != null
        ? new LeasedKey(leaseId, holderOf(leaseId), attachment, role)
        : withValue(view, new LeasedKey(leaseId, holderOf(leaseId), attachment));
  }
}
