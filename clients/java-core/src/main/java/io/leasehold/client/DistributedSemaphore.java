package io.leasehold.client;

import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.time.Duration;
import java.util.Optional;

/**
 * Provides a fixed number of cluster-wide permits, granted in request order.
 *
 * <p>All clients must use the same number, because each decides by its own number whether it has a
 * permit. On etcd every release notifies every waiter, which suits tens of waiters, not thousands.
 */
public final class DistributedSemaphore {
  private final Session session;
  private final WaitQueue queue;

  DistributedSemaphore(Session session, String name, int permits) {
    this.session = session;
    this.queue = WaitQueue.of(name, Mode.PERMIT, permits);
  }

  /**
   * Acquires a permit, waiting indefinitely. Close the result to release the permit.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public Hold acquire() throws InterruptedException {
    return Hold.await(session, queue);
  }

  /** Acquires a permit, or returns empty after the timeout. A timeout of zero tries once. */
  public Optional<Hold> tryAcquire(Duration most) throws InterruptedException {
    return Hold.within(session, queue, most);
  }
}
