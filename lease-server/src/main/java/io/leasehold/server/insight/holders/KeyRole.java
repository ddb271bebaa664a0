package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a leased key as part of a lock or election, if {@link LockKey} says so, and otherwise
 * as an instance of a service.
 *
 * @param name of the lock, election or service
 * @param mode null for an instance
 * @param isInDoubt see {@link LockKey#isInDoubt}
 */
public record KeyRole(
    HoldKind kind, ByteArray name, LockKey.@Nullable Kind mode, boolean isInDoubt) {
  private static final ByteArray OWN_VALUE = ByteArray.utf8("value");

  /** Returns the role of a key, which must have its value. */
  static KeyRole of(VersionedKeyValue now) {
    return of(now.key(), now.value(), LockKey.of(now));
  }

  /**
   * Returns the role of a key by its attachment record, which does not say whether the key was
   * rewritten. A key counts as moved from another lease only if both its name and its value are a
   * lock's.
   */
  static KeyRole ofRecord(long leaseId, Attachment record) {
    LockKey lock = LockKey.of(record.key(), leaseId, record.value(), true);
    return of(record.key(), record.value(), lock == null || lock.isInDoubt() ? null : lock);
  }

  /**
   * Returns the role of a live key by its attachment record; null if the key itself must be read.
   */
  static @Nullable KeyRole ofRecordIfCertain(long leaseId, Attachment record) {
    // The first case is the least like a lock's key, and the second the most.
    LockKey certain = LockKey.of(record.key(), leaseId, OWN_VALUE, false);
    return certain != null || LockKey.of(record.key(), leaseId, ByteArray.EMPTY, true) == null
        ? of(record.key(), record.value(), certain)
        : null;
  }

  private static KeyRole of(ByteArray key, ByteArray value, @Nullable LockKey lock) {
    if (lock == null) {
      return new KeyRole(HoldKind.SERVICE, parentOf(key), null, false);
    }
    HoldKind kind =
        switch (lock.kind()) {
          case EXCLUSIVE -> LockKey.isLockValue(value) ? HoldKind.LOCK : HoldKind.ELECTION;
          case PERMIT -> HoldKind.SEMAPHORE;
          case READ, WRITE -> HoldKind.READ_WRITE_LOCK;
        };
    return new KeyRole(kind, lock.name(), lock.kind(), lock.isInDoubt());
  }

  /** Returns what precedes the last slash of a key; the key itself if nothing does. */
  static ByteArray parentOf(ByteArray key) {
    int slash = key.length() - 1;
    while (slash > 0 && key.array()[slash] != '/') {
      slash--;
    }
    return slash <= 0 ? key : ByteArray.wrap(Arrays.copyOf(key.array(), slash));
  }

  /** Returns whether the key is in the queue of its name. */
  public boolean isRival() {
    return mode != null;
  }

  /** Returns how a rival takes part in its queue. */
  public LockKey.Kind rivalKind() {
    return Objects.requireNonNull(mode, "an instance is in no queue");
  }

  GroupId group() {
    return new GroupId(name, !isRival());
  }
}
