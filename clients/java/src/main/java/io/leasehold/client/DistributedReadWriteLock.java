package io.leasehold.client;

import java.time.Duration;
import java.util.List;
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
    Bytes reading = Bytes.of(name + "/read/");
    Bytes writing = Bytes.of(name + "/write/");
    this.readers = new WaitQueue(reading, List.of(writing), 1);
    this.writers = new WaitQueue(writing, List.of(reading, writing), 1);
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
