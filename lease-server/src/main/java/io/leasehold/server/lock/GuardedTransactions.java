package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.RangeQuery;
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
        List.of(is(key, Comparison.Target.CREATE, createRevision)),
        List.of(new TxnOp.Put(key, value, leaseId, false, false, false)),
        List.of());
  }

  /** Returns the transaction that rewrites a queue entry, keeping its value. */
  static Transaction again(ByteArray key, long createRevision, long leaseId) {
    return new Transaction(
        List.of(is(key, Comparison.Target.CREATE, createRevision)),
        List.of(new TxnOp.Put(key, ByteArray.EMPTY, leaseId, true, false, false)),
        List.of());
  }

  /**
   * Returns the transaction that deletes a queue entry unless it was written after that revision.
   */
  static Transaction leavingUnlessRewritten(ByteArray key, long modRevision) {
    return new Transaction(
        List.of(is(key, Comparison.Target.MOD, modRevision)),
        List.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)),
        List.of());
  }

  /** Returns the transaction that deletes a queue entry. */
  public static Transaction leaving(ByteArray key, long createRevision) {
    return new Transaction(
        List.of(is(key, Comparison.Target.CREATE, createRevision)),
        List.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)),
        List.of());
  }

  /**
   * Returns the transaction that creates a queue entry, or else rewrites and reads the existing
   * one.
   */
  static Transaction entering(ByteArray key, long leaseId, ByteArray value) {
    TxnOp write = new TxnOp.Put(key, value, leaseId, false, false, false);
    return new Transaction(
        List.of(is(key, Comparison.Target.CREATE, 0)),
        List.of(write),
        List.of(write, new TxnOp.Range(RangeQuery.all(KeyBounds.single(key)))));
  }

  private static Comparison is(ByteArray key, Comparison.Target target, long revision) {
    return new Comparison(
        KeyBounds.single(key), target, Comparison.Relation.EQUAL, revision, ByteArray.EMPTY);
  }
}
