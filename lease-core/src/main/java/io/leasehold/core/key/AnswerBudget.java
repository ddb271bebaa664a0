package io.leasehold.core.key;

/**
 * Limits the memory that the response to a range read or transaction may use. Each implementation
 * documents which threads may use it.
 */
public interface AnswerBudget {
  /** Memory overhead of a key beyond its name and value, including references to it. */
  int KEY_OVERHEAD_BYTES = 256;

  /** A budget without a limit. */
  AnswerBudget UNBOUNDED =
      new AnswerBudget() {
        @Override
        public boolean take(long bytes) {
          return true;
        }

        @Override
        public void release(long bytes) {}
      };

  /** Reserves bytes; returns false and reserves nothing if they exceed the budget. */
  boolean take(long bytes);

  /** Releases reserved bytes that are no longer needed. */
  void release(long bytes);

  /** Returns the approximate memory size of a key, including its value if loaded. */
  static long sizeOf(VersionedKeyValue keyValue) {
    return KEY_OVERHEAD_BYTES + keyValue.key().length() + (long) keyValue.value().length();
  }
}
