package io.leasehold.raft.storage.keys;

import io.leasehold.raft.storage.db.DatabaseSnapshot;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import org.jspecify.annotations.Nullable;

/**
 * Caches the metadata that every read of keys starts with, such as the revision, until the next
 * write to the database. Any thread.
 */
public final class KeyMetadataCache {
  /** The key space's metadata in one version of the database. */
  record KeyMetadata(DatabaseSnapshot.Version version, Numbers numbers, DeletedRanges ranges) {}

  private volatile @Nullable KeyMetadata latest;

  /** Returns the metadata in a snapshot. */
  KeyMetadata of(DatabaseSnapshot snapshot) {
    KeyMetadata known = latest;
    if (known == null || !known.version().equals(snapshot.version())) {
      StoredKeys stored = new StoredKeys(snapshot);
      Numbers numbers = stored.numbers();
      known = new KeyMetadata(snapshot.version(), numbers, stored.deletedRanges(numbers.ended()));
      latest = known;
    }
    return known;
  }
}
