package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.Comparison.Relation;
import io.leasehold.core.key.Comparison.Target;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.RangeQuery.SortOrder;
import io.leasehold.core.key.RangeQuery.SortTarget;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Builds the keys and transactions of a lock's queue, as etcd's clients do, so that both can share
 * it.
 *
 * @param prefix the queue's name and a slash
 */
record LockQueue(ByteArray prefix) {
  static LockQueue named(ByteArray name) {
    byte[] prefix = Arrays.copyOf(name.array(), name.length() + 1);
    prefix[name.length()] = '/';
    return new LockQueue(ByteArray.wrap(prefix));
  }

  /** Returns the key of a lease: its ID in lower-case hexadecimal, with a sign when negative. */
  ByteArray keyOf(long leaseId) {
    byte[] id = ByteArray.utf8(Long.toString(leaseId, 16)).array();
    byte[] key = Arrays.copyOf(prefix.array(), prefix.length() + id.length);
    System.arraycopy(id, 0, key, prefix.length(), id.length);
    return ByteArray.wrap(key);
  }

  /**
   * Returns the transaction that creates a queue entry, or rewrites the existing one. After the
   * write, it reads a new entry's predecessor, if any. For an existing entry, it reads that entry
   * and the head of the queue.
   */
  Transaction entering(ByteArray key, long leaseId, ByteArray value) {
    TxnOp write = new TxnOp.Put(key, value, leaseId, false, false, false);
    return new Transaction(
        List.of(createdAt(key, 0)),
        // A new entry is last in the queue.
        List.of(write, new TxnOp.Range(byCreation(SortOrder.DESCEND, 2))),
        List.of(
            write,
            new TxnOp.Range(RangeQuery.all(KeyBounds.single(key))),
            new TxnOp.Range(byCreation(SortOrder.ASCEND, 1))));
  }

  /** Returns the condition that a key was created at a revision; 0 when there is none. */
  static Comparison createdAt(ByteArray key, long createRevision) {
    return new Comparison(
        KeyBounds.single(key), Target.CREATE, Relation.EQUAL, createRevision, ByteArray.EMPTY);
  }

  /** Returns the condition that a key was last written at a revision. */
  static Comparison writtenAt(ByteArray key, long modRevision) {
    return new Comparison(
        KeyBounds.single(key), Target.MOD, Relation.EQUAL, modRevision, ByteArray.EMPTY);
  }

  private RangeQuery byCreation(SortOrder order, int limit) {
    return new RangeQuery(range(), 0, limit, SortTarget.CREATE, order, 0, 0, 0, 0, false, false);
  }

  KeyBounds range() {
    return KeyBounds.prefix(prefix);
  }

  /** Returns the head of the queue at a revision of the view; null if the queue is empty. */
  @Nullable VersionedKeyValue first(KeyView view, long revision) {
    AtomicReference<@Nullable VersionedKeyValue> first = new AtomicReference<>();
    view.forEach(
        range(),
        revision,
        candidate -> {
          VersionedKeyValue known = first.get();
          if (known == null || candidate.createRevision() < known.createRevision()) {
            first.set(candidate);
          }
          return true;
        });
    return first.get();
  }

  /** Returns the predecessor of a key that was created at a revision; null when it is first. */
  @Nullable VersionedKeyValue before(KeyView view, long createRevision) {
    AtomicReference<@Nullable VersionedKeyValue> last = new AtomicReference<>();
    view.forEach(
        range(),
        view.revision(),
        candidate -> {
          VersionedKeyValue known = last.get();
          if (candidate.createRevision() < createRevision
              && (known == null || candidate.createRevision() > known.createRevision())) {
            last.set(candidate);
          }
          return true;
        });
    return last.get();
  }
}
