package io.leasehold.raft;

/**
 * Stops this member at once, because its state or its disk cannot be trusted. Called from any
 * thread; must not block.
 */
@FunctionalInterface
public interface FatalErrorHandler {
  /** Stops the process, or the member under test. Later errors may be effects of the first. */
  void fail(FatalError error);
}
