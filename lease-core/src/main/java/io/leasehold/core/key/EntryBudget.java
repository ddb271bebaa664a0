package io.leasehold.core.key;

/**
 * Limits the memory that one log entry's transactions may use for reads, changes and responses.
 * Accounting is deterministic, so all members reject the same transactions. An entry that exhausted
 * memory would crash every member, and again on each replay. Used by the apply thread.
 */
final class EntryBudget implements AnswerBudget {
  /** Bytes for one entry: an eighth of the heap that a member is given by default. */
  static final long BYTES = 64L << 20;

  private long spent;

  /** Begins the next entry. */
  void startOver() {
    spent = 0;
  }

  /** Returns the bytes that were taken in this entry so far. */
  long spent() {
    return spent;
  }

  /** Resets {@link #spent} to its value before a rejected transaction. */
  void revert(long spentBefore) {
    spent = spentBefore;
  }

  @Override
  public boolean take(long bytes) {
    if (spent + bytes > BYTES) {
      return false;
    }
    spent += bytes;
    return true;
  }

  @Override
  public void release(long bytes) {
    spent -= bytes;
  }
}
