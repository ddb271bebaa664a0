package io.leasehold.raft.storage.backup;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.state.LockDelay;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.rows.StateCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the longest TTL of a lock in a backup, which is the default of a {@link LockDelay}. */
public final class DefaultLockDelay {
  private final Map<Long, Long> longTtlMillisByLease = new HashMap<>();
  private long millis = LockDelay.DEFAULT_MIN.toMillis();

  private @Nullable ByteArray longestKey;

  private DefaultLockDelay() {}

  /** Returns at least {@link LockDelay#DEFAULT_MIN}. */
  public Duration duration() {
    return Duration.ofMillis(millis);
  }

  /** Returns the key whose lease has that TTL; null if the delay has another cause. */
  public @Nullable ByteArray key() {
    return longestKey;
  }

  /** Blocks. */
  public static DefaultLockDelay of(StateSource backup) throws IOException {
    DefaultLockDelay delay = new DefaultLockDelay();
    try {
      backup.forEachRecord(delay::readRecord);
    } catch (DamagedValueException e) {
      throw new StateStoreException("the backup is damaged: it holds " + e.getMessage(), e);
    }
    if (!delay.longTtlMillisByLease.isEmpty()) {
      backup.forEachChange(delay::readChange);
    }
    return delay;
  }

  private void readRecord(byte[] key, byte[] value) {
    if (key.length == 0 || key[0] != StateCodec.KIND_LEASE) {
      return;
    }
    long leaseId = StateCodec.leaseId(key);
    long ttlMillis = StateCodec.ttlMillis(value);
    if (ttlMillis <= millis) {
      return;
    }
    if (LockDelay.isOwn(leaseId, StateCodec.holder(value))) {
      // The backup was saved during the delay of an earlier restore.
      millis = ttlMillis;
    } else {
      longTtlMillisByLease.put(leaseId, ttlMillis);
    }
  }

  private void readChange(KeyEvent event) {
    if (event instanceof KeyEvent.Put put) {
      long ttlMillis = longTtlMillisByLease.getOrDefault(put.keyValue().leaseId(), 0L);
      if (ttlMillis > millis && LockKey.of(put.keyValue()) != null) {
        millis = ttlMillis;
        longestKey = put.key();
      }
    }
  }
}
