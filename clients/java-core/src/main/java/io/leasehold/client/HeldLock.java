package io.leasehold.client;

import java.util.List;

/**
 * Describes the queue of one lock, election or semaphore. Each list is read-only and in queue
 * order.
 *
 * @param name the lock's name, without the client's namespace
 * @param holders the holder or leader, or all readers that hold; empty if permits lead the queue
 * @param waiters all later keys of the queue
 * @param permits the permits at the head of the queue. The cluster does not know a semaphore's
 *     size: of a semaphore with N permits, the first N hold, and the rest wait
 */
public record HeldLock(
    String name, List<LockHolder> holders, List<LockHolder> waiters, List<LockHolder> permits) {
  public HeldLock {
    holders = List.copyOf(holders);
    waiters = List.copyOf(waiters);
    permits = List.copyOf(permits);
  }
}
