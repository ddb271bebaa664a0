package io.leasehold.raft;

/**
 * Stops this member at once, because its state or its disk cannot be trusted. Called from any
 * thread; must not block.
 */
@FunctionalInterface
public interface FatalErrorHandler {
  /** Part of the line with which other members refuse a removed one. */
  String REMOVED = " was removed from the cluster for good";

  /**
   * Stops the process, or the member under test.
   *
   * @param line one line for the operator: what failed, which file, what to do
   */
  void fail(String line);

  /** Tells whether a line says that this member was removed, so that no restart helps. */
  static boolean isRemoval(String line) {
    return line.contains(REMOVED);
  }
}
