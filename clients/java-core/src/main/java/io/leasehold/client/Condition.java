package io.leasehold.client;

/**
 * Describes a condition on a key that must hold for a {@link Txn} to take its first branch. A
 * missing key has no value, and all its numeric targets are 0.
 *
 * @param number what a numeric target is compared with; 0 otherwise
 * @param value what a value is compared with; empty otherwise
 */
public record Condition(Bytes key, Target target, Relation relation, long number, Bytes value) {
  /** What is compared. */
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

  /** How it must compare with what is given. */
  public enum Relation {
    /** It is the same. */
    EQUAL,
    /** It is another. */
    NOT_EQUAL,
    /** The key's is greater than what is given. */
    GREATER,
    /** The key's is less than what is given. */
    LESS
  }

  /** The key is not there. */
  public static Condition missing(Bytes key) {
    return createdAt(key, 0);
  }

  /** The key is there. */
  public static Condition exists(Bytes key) {
    return new Condition(key, Target.CREATE_REVISION, Relation.GREATER, 0, Bytes.empty());
  }

  /**
   * The key was created at a revision. With a lock's key and token, this means the lock is held.
   */
  public static Condition createdAt(Bytes key, long revision) {
    return new Condition(key, Target.CREATE_REVISION, Relation.EQUAL, revision, Bytes.empty());
  }

  /** The key was last changed at a revision. */
  public static Condition modifiedAt(Bytes key, long revision) {
    return new Condition(key, Target.MOD_REVISION, Relation.EQUAL, revision, Bytes.empty());
  }

  /** The key is there with a value. */
  public static Condition valueIs(Bytes key, Bytes value) {
    return new Condition(key, Target.VALUE, Relation.EQUAL, 0, value);
  }

  /** The key is attached to a lease; 0 means no lease. */
  public static Condition leaseIs(Bytes key, long leaseId) {
    return new Condition(key, Target.LEASE, Relation.EQUAL, leaseId, Bytes.empty());
  }
}
