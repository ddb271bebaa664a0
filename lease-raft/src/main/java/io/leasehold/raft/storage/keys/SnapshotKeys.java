package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.HistoryHash;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.DatabaseSnapshot;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyCounter.Counted;
import io.leasehold.raft.storage.keys.KeyMetadataCache.KeyMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed keys and their history from a RocksDB snapshot, for client reads and watches.
 * Any thread, one at a time.
 */
public final class SnapshotKeys implements KeyReadTransaction {
  private final DatabaseSnapshot snapshot;
  private final StoredKeys stored;
  private final Numbers numbers;
  private final DeletedRanges ranges;
  private final KeyView live;
  private final RangeCounter counter;

  /**
   * @param counted the latest key counts from before the snapshot; null when nothing was counted
   */
  public SnapshotKeys(
      DatabaseSnapshot snapshot,
      @Nullable Counted counted,
      PageCounts pages,
      KeyMetadataCache cache) {
    this.snapshot = snapshot;
    this.stored = new StoredKeys(snapshot);
    try {
      KeyMetadata metadata = cache.of(snapshot);
      this.numbers = metadata.numbers();
      this.ranges = metadata.ranges();
      this.live = new LiveKeys(new UnfilteredRows(), numbers::ended, metadata::ranges);
      this.counter = new RangeCounter(live, counted, pages);
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  @Override
  public long revision() {
    return numbers.revision();
  }

  @Override
  public long compactedRevision() {
    return numbers.compactedRevision();
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
    return live.get(key, revision);
  }

  @Override
  public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
    return live.getWithoutValue(key, revision);
  }

  @Override
  public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    live.forEach(range, revision, visitor);
  }

  @Override
  public void forEachWithoutValue(
      KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    live.forEachWithoutValue(range, revision, visitor);
  }

  @Override
  public long count(KeyBounds range, long revision) {
    return counter.count(range, revision);
  }

  @Override
  public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    live.forEachEvent(first, last, visitor);
  }

  @Override
  public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
    live.forEachAttached(leaseId, visitor);
  }

  @Override
  public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    live.forEachAttachment(leaseId, visitor);
  }

  @Override
  public Attachment attachment(long leaseId, ByteArray key) {
    return stored.attachment(leaseId, key);
  }

  /** A lease in the list has ended, and its keys with it. */
  @Override
  public void forEachAttachment(AttachmentVisitor visitor) {
    stored.forEachAttachment(
        (leaseId, attachment) ->
            numbers.ended().find(leaseId) != null || visitor.visit(leaseId, attachment));
  }

  @Override
  public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
    return live.nextAttached(leaseId, from);
  }

  @Override
  public HistoryHash hash(long revision) {
    VersionsHash hash =
        new VersionsHash(numbers.compactedRevision(), revision, numbers.ended(), ranges);
    stored.forEachVersion(hash::add);
    return new HistoryHash(hash.value(), numbers.compactedRevision(), revision);
  }

  @Override
  public void close() {
    snapshot.close();
  }

  /** Reads the rows without filtering out the keys of ended leases. */
  private final class UnfilteredRows implements KeyView {
    @Override
    public long revision() {
      return numbers.revision();
    }

    @Override
    public long compactedRevision() {
      return numbers.compactedRevision();
    }

    @Override
    public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
      return revision >= numbers.revision() ? stored.current(key, true) : stored.at(key, revision);
    }

    @Override
    public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
      return revision >= numbers.revision() ? stored.current(key, false) : stored.at(key, revision);
    }

    @Override
    public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      if (revision >= numbers.revision()) {
        stored.forEachCurrent(range, visitor);
      } else {
        stored.forEachAt(range, revision, visitor);
      }
    }

    @Override
    public void forEachWithoutValue(
        KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      if (revision >= numbers.revision()) {
        stored.forEachCurrent(range, false, visitor);
      } else {
        stored.forEachAt(range, revision, false, visitor);
      }
    }

    @Override
    public long count(KeyBounds range, long revision) {
      return revision >= numbers.revision()
          ? stored.countCurrent(range)
          : stored.countAt(range, revision);
    }

    @Override
    public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
      stored.forEachEvent(first, last, visitor);
    }

    @Override
    public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
      stored.forEachAttached(leaseId, visitor);
    }

    @Override
    public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
      stored.forEachAttachment(leaseId, visitor);
    }

    @Override
    public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
      return stored.nextAttached(leaseId, from);
    }
  }
}
