package io.leasehold.client;

/**
 * Describes one change to a key.
 *
 * @param kind whether it was written or deleted
 * @param entry the key after the change; for a deletion, only the key and revision
 */
public record KeyChange(Kind kind, KeyEntry entry) {
  /** Lists the kinds of change. */
  public enum Kind {
    /** The key was written. */
    PUT,
    /** The key was deleted by a client, or because its lease ended. */
    DELETE
  }

  /** Returns whether the key is gone. */
  public boolean isDeletion() {
    return kind == Kind.DELETE;
  }
}
