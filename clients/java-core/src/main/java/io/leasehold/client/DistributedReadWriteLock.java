package io.leasehold.client;

import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.time.Duration;
import java.util.Optional;

/**
 * Provides a cluster-wide lock for many readers or one writer.
 *
 * <p>Fair: a reader waits for earlier writers, and a writer for all earlier readers and writers. So
 * a writer is not overtaken by readers that come later. The lock is not reentrant, and any thread
 * may release it. A thread that has a read lock gets a second one only if that needs no wait.
 * Otherwise {@link #read} throws an {@link IllegalStateException}, and {@link #tryRead} returns
 * empty at once.
 *
 * <p>A writer's {@link Hold#fencingToken} is larger than those of all writers and readers before
 * it. Readers that share the lock have different ones.
 */
public final class DistributedReadWriteLock {
  private final Session session;
  private final WaitQueue readers;
  private final WaitQueue writers;

  DistributedReadWriteLock(Session session, String name) {
    this.session = session;
    this.readers = WaitQueue.of(name, Mode.READ, 1);
    this.writers = WaitQueue.of(name, Mode.WRITE, 1);
  }

  /**
   * Acquires the read lock, waiting indefinitely. Close the result to release the lock.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public Hold read() throws InterruptedException {
    return Hold.await(session, readers);
  }

  /** Acquires the read lock, or returns empty after the timeout. A timeout of zero tries once. */
  public Optional<Hold> tryRead(Duration most) throws InterruptedException {
    return Hold.within(session, readers, most);
  }

  /**
   * Acquires the write lock, waiting indefinitely. Close the result to release the lock.
   *
   * @throws LeaseLostException when the session's lease is lost
   * @throws IllegalStateException if a read lock that this thread has taken is still held
   */
  public Hold write() throws InterruptedException {
    return Hold.await(session, writers);
  }

  /** Acquires the write lock, or returns empty after the timeout. A timeout of zero tries once. */
  public Optional<Hold> tryWrite(Duration most) throws InterruptedException {
    return Hold.within(session, writers, most);
  }
}
