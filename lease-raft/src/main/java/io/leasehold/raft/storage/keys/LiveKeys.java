package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Filters out keys whose lease has ended but whose rows are not deleted yet.
 *
 * <p>The lease in a key's row is enough to decide: a key that was detached, deleted or put again
 * before the revoke, or put after it, has a newer row. The list may therefore still contain leases
 * that are already cleaned up.
 *
 * <p>Also filters keys removed by a range deletion: their current rows are gone, but reads at
 * earlier revisions may not find their tombstones yet.
 */
final class LiveKeys implements KeyView {
  private final KeyView rows;
  private final Supplier<EndedLeases> ended;
  private final Supplier<DeletedRanges> ranges;

  /**
   * @param rows the unfiltered key space
   * @param ended supplies the ended leases that the rows may not reflect yet; usually none
   * @param ranges supplies the deleted ranges whose tombstones may be missing
   */
  LiveKeys(KeyView rows, Supplier<EndedLeases> ended, Supplier<DeletedRanges> ranges) {
    this.rows = rows;
    this.ended = ended;
    this.ranges = ranges;
  }

  @Override
  public long revision() {
    return rows.revision();
  }

  @Override
  public long compactedRevision() {
    return rows.compactedRevision();
  }

  private boolean isAlive(VersionedKeyValue keyValue, long revision) {
    return !ended.get().took(keyValue.leaseId(), keyValue.modRevision(), revision)
        && !ranges.get().took(keyValue.key(), keyValue.modRevision(), revision);
  }

  /** Returns whether there may be rows of dead keys. */
  private boolean mayHaveDeadRows(long revision) {
    return ended.get().hasLeases() || (revision < rows.revision() && !ranges.get().isEmpty());
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
    VersionedKeyValue found = rows.get(key, revision);
    return found != null && isAlive(found, revision) ? found : null;
  }

  @Override
  public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
    VersionedKeyValue found = rows.getWithoutValue(key, revision);
    return found != null && isAlive(found, revision) ? found : null;
  }

  @Override
  public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    if (!mayHaveDeadRows(revision)) {
      rows.forEach(range, revision, visitor);
      return;
    }
    rows.forEach(
        range, revision, keyValue -> !isAlive(keyValue, revision) || visitor.visit(keyValue));
  }

  @Override
  public void forEachWithoutValue(
      KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    if (!mayHaveDeadRows(revision)) {
      rows.forEachWithoutValue(range, revision, visitor);
      return;
    }
    rows.forEachWithoutValue(
        range, revision, keyValue -> !isAlive(keyValue, revision) || visitor.visit(keyValue));
  }

  @Override
  public long count(KeyBounds range, long revision) {
    if (!mayHaveDeadRows(revision)) {
      return rows.count(range, revision);
    }
    long[] count = {0};
    forEachWithoutValue(
        range,
        revision,
        keyValue -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  /**
   * A revoked lease's cleaned-up keys are in history; the rest, later in key order, are still found
   * by their attachments. The rows must come from one consistent view.
   */
  @Override
  public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    Watched watched = new Watched(visitor);
    long next = first;
    for (EndedLease lease : ended.get().inOrder()) {
      if (lease.revision() >= next && lease.revision() <= last) {
        rows.forEachEvent(next, lease.revision(), watched);
        if (watched.isOver) {
          return;
        }
        ByteArray cleaned = watched.lastKey(lease.revision());
        rows.forEachAttached(
            lease.leaseId(),
            key ->
                (cleaned != null && key.compareTo(cleaned) <= 0)
                    || watched.visit(new KeyEvent.Deleted(key, lease.revision())));
        if (watched.isOver) {
          return;
        }
        next = lease.revision() + 1;
      }
    }
    rows.forEachEvent(next, last, visitor);
  }

  /** Tracks whether the visitor has stopped, and the last event it saw. */
  private static final class Watched implements Visitor<KeyEvent> {
    private final Visitor<KeyEvent> visitor;
    private @Nullable KeyEvent last;
    private boolean isOver;

    Watched(Visitor<KeyEvent> visitor) {
      this.visitor = visitor;
    }

    @Nullable ByteArray lastKey(long revision) {
      return last != null && last.revision() == revision ? last.key() : null;
    }

    @Override
    public boolean visit(KeyEvent event) {
      last = event;
      isOver = !visitor.visit(event);
      return !isOver;
    }
  }

  /**
   * A listed lease has no keys: a new lease with the same ID gets none until the old one is cleaned
   * up.
   */
  @Override
  public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
    if (ended.get().find(leaseId) == null) {
      rows.forEachAttached(leaseId, visitor);
    }
  }

  @Override
  public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    if (ended.get().find(leaseId) == null) {
      rows.forEachAttachment(leaseId, visitor);
    }
  }

  @Override
  public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
    return ended.get().find(leaseId) == null ? rows.nextAttached(leaseId, from) : null;
  }
}
