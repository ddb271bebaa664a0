package io.leasehold.core.key;

/**
 * Describes a condition of a transaction, which every key in a range must satisfy. A range without
 * keys counts as one key whose numbers are all 0 and which no comparison of values ever satisfies.
 *
 * @param number what to compare with, for all targets but the value
 * @param value what to compare with, when the target is the value; else empty
 */
public record Comparison(
    KeyBounds range, Target target, Relation relation, long number, ByteArray value) {

  /** The field of a key that is compared. */
  public enum Target {
    VERSION,
    CREATE,
    MOD,
    VALUE,
    LEASE
  }

  /** The comparison operator, with the key's field on the left. */
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }
}
