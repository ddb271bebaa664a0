package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import java.util.List;

/**
 * Builds compare-and-swap transactions that update or delete a waiter's key in a lock or election
 * queue only if its create or mod revision still matches.
 */
public final class GuardedTransactions {
  private GuardedTransactions() {}

  /** Returns the transaction that publishes a value in a queue entry. */
  public static Transaction whileCreatedAt(
      ByteArray key, long createRevision, long leaseId, ByteArray value) {
    return new Transaction(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.Put(key, value, leaseId, false, false, false)),
        List.of());
  }

  /** Returns the transaction that rewrites a queue entry, keeping its value. */
  static Transaction again(ByteArray key, long createRevision, long leaseId) {
    return new Transaction(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.Put(key, ByteArray.EMPTY, leaseId, true, false, false)),
        List.of());
  }

  /**
   * Returns the transaction that deletes a queue entry unless it was written after that revision.
   */
  static Transaction leavingUnlessRewritten(ByteArray key, long modRevision) {
    return new Transaction(
        List.of(LockQueue.writtenAt(key, modRevision)),
        List.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)),
        List.of());
  }

  /** Returns the transaction that deletes a queue entry. */
  public static Transaction leaving(ByteArray key, long createRevision) {
    return new Transaction(
        List.of(LockQueue.createdAt(key, createRevision)),
        List.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)),
        List.of());
  }
}
