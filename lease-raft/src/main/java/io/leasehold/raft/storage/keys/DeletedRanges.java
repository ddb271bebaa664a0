package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists deleted key ranges whose tombstones are not written yet. Reads at earlier revisions need
 * this list; the current keys and history are complete. Immutable.
 */
final class DeletedRanges {
  static final DeletedRanges NONE = new DeletedRanges(List.of());

  private static final long NEVER = Long.MAX_VALUE;

  private final List<DeletedRange> inOrder;

  private DeletedRanges(List<DeletedRange> inOrder) {
    this.inOrder = inOrder;
  }

  /**
   * The deletion of all keys in a range.
   *
   * @param revision the revision of the deletion
   */
  record DeletedRange(KeyBounds range, long revision) {}

  /**
   * @param inOrder in order of revisions
   */
  static DeletedRanges of(List<DeletedRange> inOrder) {
    return inOrder.isEmpty() ? NONE : new DeletedRanges(List.copyOf(inOrder));
  }

  boolean isEmpty() {
    return inOrder.isEmpty();
  }

  /** Returns this list plus a range that was deleted later. */
  DeletedRanges with(DeletedRange last) {
    List<DeletedRange> more = new ArrayList<>(inOrder);
    more.add(last);
    return of(more);
  }

  /** Returns the ranges listed among the pending deletions, which the rows may not reflect yet. */
  DeletedRanges namedIn(EndedLeases ended) {
    return isEmpty()
        ? this
        : of(
            inOrder.stream()
                .filter(deleted -> ended.inOrder().contains(EndedLease.ofRange(deleted.revision())))
                .toList());
  }

  /**
   * Returns whether a key was deleted with one of the ranges.
   *
   * @param modRevision the revision of its newest version up to {@code atRevision}
   */
  boolean took(ByteArray key, long modRevision, long atRevision) {
    return !isEmpty() && tookAt(key, modRevision) <= atRevision;
  }

  /**
   * Returns the first revision after {@code modRevision} at which a range deletion removed the key.
   */
  long tookAt(ByteArray key, long modRevision) {
    for (DeletedRange deleted : inOrder) {
      if (deleted.revision() > modRevision && deleted.range().contains(key)) {
        return deleted.revision();
      }
    }
    return NEVER;
  }
}
