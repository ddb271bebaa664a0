package io.leasehold.server.lock;

import io.leasehold.core.key.Bytes;
import io.leasehold.core.key.KeyRange;
import io.leasehold.core.key.Txn;
import io.leasehold.core.key.TxnOp;
import java.util.List;

/**
 * Builds transactions that change a key in a lock or election queue only if its revision shows that
 * it is still the same entry.
 */
public final class GuardedTransactions {
  private GuardedTransactions() {}

  /** Returns the transaction that publishes a value in a queue entry. */
  public static Txn whileCreatedAt(Bytes key, long createRevision, long leaseId, Bytes value) {
    return new Txn(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.Put(key, value, leaseId, false, false, false)),
        List.of());
  }

  /** Returns the transaction that rewrites a queue entry, keeping its value. */
  static Txn again(Bytes key, long createRevision, long leaseId) {
    return new Txn(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.Put(key, Bytes.EMPTY, leaseId, true, false, false)),
        List.of());
  }

  /**
   * Returns the transaction that deletes a queue entry unless it was written after that revision.
   */
  static Txn leavingUnlessRewritten(Bytes key, long modRevision) {
    return new Txn(
        List.of(LockQueue.writtenAt(key, modRevision)),
        List.of(new TxnOp.DeleteRange(KeyRange.single(key), false)),
        List.of());
  }

  /** Returns the transaction that deletes a queue entry. */
  public static Txn leaving(Bytes key, long createRevision) {
    return new Txn(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.DeleteRange(KeyRange.single(key), false)),
        List.of());
  }
}
