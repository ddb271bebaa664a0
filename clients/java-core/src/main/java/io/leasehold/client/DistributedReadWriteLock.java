package io.leasehold.client;

import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.time.Duration;
import java.util.Optional;

/**
 * Provides a cluster-wide lock for many readers or one writer.
 *
 * <p>Fair: a reader waits for earlier writers, and a writer for all earlier readers and writers. So
 * a writer is not overtaken by readers that come later. Not reentrant, and bound to no thread: a
 * reader that requests the write lock waits for itself.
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
   * Takes the read lock, however long that takes.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public Hold read() throws InterruptedException {
    return Hold.await(session, readers);
  }

  /** Takes the read lock within a timeout; with zero, only if it is available now. */
  public Optional<Hold> tryRead(Duration most) throws InterruptedException {
    return Hold.within(session, readers, most);
  }

  /**
   * Takes the write lock, however long that takes.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public Hold write() throws InterruptedException {
    return Hold.await(session, writers);
  }

  /** Takes the write lock within a timeout; with zero, only if it is available now. */
  public Optional<Hold> tryWrite(Duration most) throws InterruptedException {
    return Hold.within(session, writers, most);
  }
}
