package io.leasehold.client;

/**
 * Describes a condition on a key that must hold for a {@link Txn} to take its first branch. A
 * missing key has no value, and all its numeric targets are 0.
 *
 * @param number what a numeric target is compared with; 0 otherwise
 * @param value what a value is compared with; empty otherwise
 */
public record Condition(Bytes key, Target target, Relation relation, long number, Bytes value) {
  /** Selects the property of the key to compare. */
  public enum Target {
    /** The revision at which the key was created. */
    CREATE_REVISION,
    /** The revision of its last change. */
    MOD_REVISION,
    /** The number of writes since the key was created. */
    VERSION,
    /** The ID of the lease that the key is attached to. */
    LEASE,
    /** Its value, byte by byte. */
    VALUE
  }

  /** Selects the comparison operator. */
  public enum Relation {
    /** The key's property equals the given number or value. */
    EQUAL,
    /** The key's property differs from the given number or value. */
    NOT_EQUAL,
    /** The key's property is greater than the given number or value. */
    GREATER,
    /** The key's property is less than the given number or value. */
    LESS
  }

  /** Requires that the key does not exist. */
  public static Condition missing(Bytes key) {
    return createdAt(key, 0);
  }

  /** Requires that the key exists. */
  public static Condition exists(Bytes key) {
    return new Condition(key, Target.CREATE_REVISION, Relation.GREATER, 0, Bytes.empty());
  }

  /**
   * Requires that the key was created at the given revision. Pass a lock's key and fencing token to
   * require that the lock is still held.
   */
  public static Condition createdAt(Bytes key, long revision) {
    return new Condition(key, Target.CREATE_REVISION, Relation.EQUAL, revision, Bytes.empty());
  }

  /** Requires that the key was last changed at the given revision. */
  public static Condition modifiedAt(Bytes key, long revision) {
    return new Condition(key, Target.MOD_REVISION, Relation.EQUAL, revision, Bytes.empty());
  }

  /** Requires that the key exists and has the given value. */
  public static Condition valueIs(Bytes key, Bytes value) {
    return new Condition(key, Target.VALUE, Relation.EQUAL, 0, value);
  }

  /** Requires that the key is attached to the given lease; 0 means no lease. */
  public static Condition leaseIs(Bytes key, long leaseId) {
    return new Condition(key, Target.LEASE, Relation.EQUAL, leaseId, Bytes.empty());
  }
}
