package io.leasehold.server.forward;

/**
 * Observes the batches of requests that followers forward to the leader, for metrics. Called from
 * any thread; must not block.
 */
public interface ForwardObserver {
  /** A message with {@code requests} requests went to the leader. */
  void batchSent(int requests);

  /** A message with {@code requests} requests came from a follower. */
  void batchReceived(int requests);

  /** Ignores all batches. */
  ForwardObserver NONE =
      new ForwardObserver() {
        @Override
        public void batchSent(int requests) {}

        @Override
        public void batchReceived(int requests) {}
      };
}
