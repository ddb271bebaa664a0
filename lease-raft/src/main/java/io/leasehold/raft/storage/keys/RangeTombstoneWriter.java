package io.leasehold.raft.storage.keys;

import io.leasehold.raft.storage.db.RowBatch;
import io.leasehold.raft.storage.keys.KeyCodec.Change;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Writes the deferred per-key tombstones of a large range deletion ({@link DeletedRanges}) in
 * batches, reading the deleted keys from that revision's history. Writing a part twice is harmless,
 * so the work starts over after a restart. The range's row is deleted to mark completion. Used
 * between two commits.
 */
final class RangeTombstoneWriter {
  private int generation;
  private long revision;
  private int part;

  /**
   * Writes the tombstones for one part of history.
   *
   * @param ofGeneration the database generation
   * @param ofRevision the revision of the range deletion
   * @return whether this was the last part
   */
  boolean writePart(RocksDB db, RowBatch rows, int ofGeneration, long ofRevision)
      throws RocksDBException {
    if (revision != ofRevision || generation != ofGeneration) {
      generation = ofGeneration;
      revision = ofRevision;
      part = 0;
    }
    byte[] rangeKey = KeyCodec.deletedRangeKey(revision);
    if (db.get(rangeKey) == null) {
      return true;
    }
    byte[] history = db.get(KeyCodec.historyKey(revision, part));
    if (history == null) {
      rows.delete(rangeKey);
      return true;
    }
    for (Change change : KeyCodec.changes(history)) {
      rows.put(KeyCodec.versionKey(change.key(), revision), KeyCodec.deletion());
    }
    part++;
    return false;
  }
}
