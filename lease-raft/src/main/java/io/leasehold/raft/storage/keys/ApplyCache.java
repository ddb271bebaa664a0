package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches recently used keys and the attachments of recently used leases, so that applying a command
 * seldom reads RocksDB. Apply thread.
 *
 * <p>Each write updates it, so it holds the newest state, committed or not, and answers as the rows
 * would (rule S10). It must hold nothing of an {@link EndedLease}, whose rows another thread
 * deletes.
 */
public final class ApplyCache {
  /** Room for about 15,000 keys and 5,000 leases with a key each. */
  public static final int BYTES_MAX = 6 << 20;

  /** Larger values are read from RocksDB. */
  static final int VALUE_BYTES_MAX = CurrentRows.REPEATED_BYTES_MAX;

  /** Keys of a lease or of a revision. More would displace the hot ones. */
  private static final int KEYS_MAX = KeySpace.DELETED_ONE_BY_ONE_MAX;

  /** Heap of the objects around the bytes of a key, an attachment or a lease. */
  private static final int OVERHEAD_BYTES = 200;

  private final Lru<ByteArray, CachedKey> keys;
  private final Lru<Long, CachedLease> leases;

  ApplyCache(int bytesMax) {
    keys = new Lru<>(bytesMax - bytesMax / 3);
    leases = new Lru<>(bytesMax / 3);
  }

  /**
   * The newest version of a key.
   *
   * @param keyValue null if there is no such key
   * @param hasValue false if the value is left out
   */
  record CachedKey(@Nullable VersionedKeyValue keyValue, boolean hasValue, int bytes)
      implements Sized {}

  /**
   * The attachments of a lease.
   *
   * @param all null if there are too many
   */
  record CachedLease(@Nullable NavigableMap<ByteArray, Attachment> all, int bytes)
      implements Sized {
    private static final CachedLease TOO_MANY = new CachedLease(null, OVERHEAD_BYTES);
  }

  void clear() {
    keys.clear();
    leases.clear();
  }

  @Nullable CachedKey key(ByteArray key) {
    return keys.get(key);
  }

  /** Records the newest version of a key, or with null that the key does not exist. */
  void putKey(ByteArray key, @Nullable VersionedKeyValue keyValue, boolean hasValue) {
    int bytes = OVERHEAD_BYTES + key.length();
    if (keyValue == null) {
      keys.put(key, new CachedKey(null, true, bytes));
    } else if (keyValue.value().length() > VALUE_BYTES_MAX) {
      keys.put(key, new CachedKey(keyValue.withoutValue(), false, bytes + key.length()));
    } else {
      bytes += key.length() + keyValue.value().length();
      keys.put(key, new CachedKey(keyValue, hasValue, bytes));
    }
  }

  /** Records the changes of the newest revision. */
  void written(List<KeyEvent> events) {
    for (KeyEvent event : events) {
      if (events.size() > KEYS_MAX) {
        keys.remove(event.key());
      } else {
        putKey(event.key(), event instanceof KeyEvent.Put put ? put.keyValue() : null, true);
      }
    }
  }

  /** Forgets a lease and, since its keys were deleted without being listed, all keys. */
  void deletedAttached(long leaseId) {
    keys.clear();
    leases.remove(leaseId);
  }

  @Nullable CachedLease lease(long leaseId) {
    return leases.get(leaseId);
  }

  /** Records all attachments of a lease, or with null that there are too many. */
  CachedLease putLease(long leaseId, @Nullable List<Attachment> attachments) {
    CachedLease lease = CachedLease.TOO_MANY;
    if (attachments != null) {
      NavigableMap<ByteArray, Attachment> all = new TreeMap<>();
      int bytes = OVERHEAD_BYTES;
      for (Attachment attachment : attachments) {
        all.put(attachment.key(), attachment);
        bytes += bytes(attachment);
      }
      lease = new CachedLease(all, bytes);
    }
    leases.put(leaseId, lease);
    return lease;
  }

  /** Records a key's attachment to a lease, or with null that it is detached. */
  void attached(long leaseId, ByteArray key, @Nullable Attachment now) {
    CachedLease lease = leases.get(leaseId);
    NavigableMap<ByteArray, Attachment> all = lease == null ? null : lease.all();
    if (lease == null || all == null) {
      return;
    }
    Attachment before = now == null ? all.remove(key) : all.put(key, now);
    leases.put(
        leaseId,
        all.size() > KEYS_MAX
            ? CachedLease.TOO_MANY
            : new CachedLease(all, lease.bytes() + bytes(now) - bytes(before)));
  }

  void detachedAll(long leaseId) {
    leases.remove(leaseId);
  }

  private static int bytes(@Nullable Attachment attachment) {
    return attachment == null
        ? 0
        : OVERHEAD_BYTES + attachment.key().length() + attachment.value().length();
  }

  interface Sized {
    int bytes();
  }

  /** Evicts the least recently used values beyond a size in bytes. */
  private static final class Lru<K, V extends Sized> {
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private final int bytesMax;
    private long bytes;

    Lru(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    @Nullable V get(K key) {
      return values.get(key);
    }

    void put(K key, V value) {
      V before = values.put(key, value);
      bytes += value.bytes() - (before == null ? 0 : before.bytes());
      while (bytes > bytesMax) {
        Iterator<V> eldest = values.values().iterator();
        bytes -= eldest.next().bytes();
        eldest.remove();
      }
    }

    void remove(K key) {
      V before = values.remove(key);
      bytes -= before == null ? 0 : before.bytes();
    }

    void clear() {
      values.clear();
      bytes = 0;
    }
  }
}
