package io.leasehold.raft;

/**
 * Stops this member at once, because its state or its disk cannot be trusted. Called from any
 * thread; must not block.
 */
@FunctionalInterface
public interface FatalErrorHandler {
  /** Part of the message with which other members reject a removed member. */
  String REMOVED = " was removed from the cluster for good";

  /**
   * Stops the process, or the member under test.
   *
   * @param line one line for the operator: what failed, which file, what to do
   */
  void fail(String line);

  /** Returns whether a message reports that this member was removed, so a restart cannot help. */
  static boolean isRemoval(String line) {
    return line.contains(REMOVED);
  }
}
