package io.leasehold.raft.storage.keys;

import io.leasehold.raft.storage.keys.StoredKeys.Row;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Computes the hash for etcd's HashKV call, over the uncompacted key versions up to a revision. It
 * leaves out what was compacted and is not deleted yet, so that members agree regardless of their
 * cleanup progress. Likewise it adds the deletions that {@link RevokedKeyCleaner} has not written
 * yet. Used by one thread, which adds all rows in order.
 */
final class VersionsHash {
  private final long compactedRevision;
  private final long revision;
  private final CRC32C hash = new CRC32C();

  private final EndedLeases ended;
  private final DeletedRanges ranges;

  /** The key of the previous row; initially empty. */
  private byte[] before = {};

  /** The last row that was current at the compaction: older versions of its key are compacted. */
  private byte @Nullable [] kept;

  /**
   * @param ended the ended leases that the rows may not reflect yet
   * @param ranges the deleted ranges whose tombstones may be missing
   */
  VersionsHash(long compactedRevision, long revision, EndedLeases ended, DeletedRanges ranges) {
    this.compactedRevision = compactedRevision;
    this.revision = revision;
    this.ended = ended;
    this.ranges = ranges;
  }

  /** Adds a row, if it counts; returns true. */
  boolean add(Row row) {
    Row deletion = ended.isEmpty() ? null : pendingDeletion(row);
    before = row.key();
    if (deletion != null) {
      addStored(deletion);
    }
    return addStored(row);
  }

  /** Returns the unwritten tombstone that will precede a row, or null. */
  private @Nullable Row pendingDeletion(Row row) {
    if (KeyCodec.isDeletion(row.value().length)) {
      return null;
    }
    long leaseId = KeyCodec.leaseId(row.value());
    long modRevision = KeyCodec.modRevision(row.value());
    long nextRevision =
        KeyCodec.isSameKey(before, row.key()) ? KeyCodec.revisionOfVersion(before) : Long.MAX_VALUE;
    EndedLease lease = ended.leaseOf(leaseId);
    long deletedAt =
        ranges.isEmpty()
            ? Long.MAX_VALUE
            : ranges.tookAt(KeyCodec.keyOfVersion(row.key()), modRevision);
    if (lease != null && lease.took(leaseId, modRevision, nextRevision - 1)) {
      deletedAt = Math.min(deletedAt, lease.revision());
    }
    return deletedAt < nextRevision
        ? new Row(KeyCodec.atRevision(row.key(), deletedAt), KeyCodec.deletion())
        : null;
  }

  private boolean addStored(Row row) {
    long rowRevision = KeyCodec.revisionOfVersion(row.key());
    if (rowRevision > revision) {
      return true;
    }
    if (rowRevision <= compactedRevision) {
      if (kept != null && KeyCodec.isSameKey(kept, row.key())) {
        return true;
      }
      kept = row.key();
      if (KeyCodec.isDeletion(row.value().length)) {
        return true;
      }
    }
    hash.update(row.key());
    hash.update(row.value());
    return true;
  }

  int value() {
    return (int) hash.getValue();
  }
}
