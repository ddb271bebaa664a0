package io.leasehold.core.key;

/** Describes one operation of a transaction. */
public sealed interface TxnOp {

  /** Names each record of this interface. */
  enum Type {
    RANGE,
    PUT,
    DELETE_RANGE,
    NESTED
  }

  /**
   * Returns the type of this operation. Dispatch on it with a switch expression without a default,
   * so that a forgotten case does not compile.
   */
  Type type();

  /** Reads; sees what earlier operations of the transaction wrote. */
  record Range(RangeQuery query) implements TxnOp {
    @Override
    public Type type() {
      return Type.RANGE;
    }
  }

  /**
   * Writes a key.
   *
   * @param leaseId the lease to attach it to, 0 for none
   * @param keepsValue leave the value the key has; there must be one
   * @param keepsLease leave the lease the key has; there must be a key
   * @param wantsPrevious return the previous version
   */
  record Put(
      ByteArray key,
      ByteArray value,
      long leaseId,
      boolean keepsValue,
      boolean keepsLease,
      boolean wantsPrevious)
      implements TxnOp {
    @Override
    public Type type() {
      return Type.PUT;
    }
  }

  /** Deletes the keys of a range. */
  record DeleteRange(KeyBounds range, boolean wantsPrevious) implements TxnOp {
    @Override
    public Type type() {
      return Type.DELETE_RANGE;
    }
  }

  /** A transaction within a transaction, at the same revision. */
  record Nested(Transaction txn) implements TxnOp {
    @Override
    public Type type() {
      return Type.NESTED;
    }
  }
}
