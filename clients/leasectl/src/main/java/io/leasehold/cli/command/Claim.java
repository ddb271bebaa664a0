package io.leasehold.cli.command;

import io.leasehold.client.Bytes;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.DistributedSemaphore;
import io.leasehold.client.HandOverRequest;
import io.leasehold.client.Hold;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and holds either a lock or a semaphore's permit for a {@link LockCommand}. One thread,
 * which acquires before it calls any other method.
 */
sealed interface Claim {
  void acquire() throws InterruptedException;

  /** A timeout of zero tries once. */
  boolean tryAcquire(Duration timeout) throws InterruptedException;

  boolean isHeld();

  Duration remaining();

  Bytes key();

  long fencingToken();

  boolean isHandOverRequested();

  CompletableFuture<HandOverRequest> handOverRequested();

  void release();

  /** Claims an exclusive lock. */
  record OfLock(DistributedLock lock) implements Claim {
    @Override
    public void acquire() throws InterruptedException {
      lock.lockInterruptibly();
    }

    @Override
    public boolean tryAcquire(Duration timeout) throws InterruptedException {
      return lock.tryLock(timeout);
    }

    @Override
    public boolean isHeld() {
      return lock.isHeld();
    }

    @Override
    public Duration remaining() {
      return lock.remaining();
    }

    @Override
    public Bytes key() {
      return lock.key().orElseThrow();
    }

    @Override
    public long fencingToken() {
      return lock.fencingToken();
    }

    @Override
    public boolean isHandOverRequested() {
      return lock.isHandOverRequested();
    }

    @Override
    public CompletableFuture<HandOverRequest> handOverRequested() {
      return lock.handOverRequested();
    }

    @Override
    public void release() {
      lock.unlock();
    }
  }

  /** Claims one permit of a semaphore. */
  final class OfPermit implements Claim {
    private final DistributedSemaphore semaphore;
    private @Nullable Hold hold;

    OfPermit(DistributedSemaphore semaphore) {
      this.semaphore = semaphore;
    }

    @Override
    public void acquire() throws InterruptedException {
      hold = semaphore.acquire();
    }

    @Override
    public boolean tryAcquire(Duration timeout) throws InterruptedException {
      hold = semaphore.tryAcquire(timeout).orElse(null);
      return hold != null;
    }

    @Override
    public boolean isHeld() {
      return hold().isHeld();
    }

    @Override
    public Duration remaining() {
      return hold().remaining();
    }

    @Override
    public Bytes key() {
      return hold().key();
    }

    @Override
    public long fencingToken() {
      return hold().fencingToken();
    }

    @Override
    public boolean isHandOverRequested() {
      return hold().isHandOverRequested();
    }

    @Override
    public CompletableFuture<HandOverRequest> handOverRequested() {
      return hold().handOverRequested();
    }

    @Override
    public void release() {
      hold().release();
    }

    private Hold hold() {
      return Objects.requireNonNull(hold, "the permit was not acquired");
    }
  }
}
