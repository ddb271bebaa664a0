package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.cluster.ConnectAllowance;
import io.leasehold.client.internal.protocol.LockProtocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Extends a wait that ends before the first response, so that a short wait gets a free lock.
 *
 * <p>It extends the wait again while the client's earlier acquires are being answered. A client
 * that has had no answer to any acquire may still be connecting, so it allows the request timeout.
 * Any thread.
 */
final class FirstResponse {
  private static final long EXTENSION_NANOS = Duration.ofMillis(250).toNanos();

  /** Null until the request is sent. */
  volatile LockProtocol.@Nullable Ticket ticket;

  private final Scheduler scheduler;
  private final ConnectAllowance allowance;
  private final WaitTimeout timeout;
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  FirstResponse(Scheduler scheduler, ConnectAllowance allowance, WaitTimeout timeout) {
    this.scheduler = scheduler;
    this.allowance = allowance;
    this.timeout = timeout;
  }

  void endWait() {
    arrived.complete(null);
  }

  /** Blocks, and returns whether the response has come. */
  boolean await() throws InterruptedException {
    while (true) {
      BooleanSupplier extendsAgain = beginExtension();
      try {
        arrived.get(EXTENSION_NANOS, TimeUnit.NANOSECONDS);
        return true;
      } catch (TimeoutException | ExecutionException e) {
        if (!extendsAgain.getAsBoolean()) {
          return arrived.isDone();
        }
      }
    }
  }

  /** As {@link #await}, as a direct future. */
  CompletableFuture<Boolean> future() {
    BooleanSupplier extendsAgain = beginExtension();
    return scheduler
        .within(EXTENSION_NANOS, arrived)
        .thenCompose(
            isInTime ->
                !isInTime && extendsAgain.getAsBoolean()
                    ? future()
                    : CompletableFuture.completedFuture(isInTime));
  }

  /** Returns the test that decides, at the end of an extension, whether another follows. */
  private BooleanSupplier beginExtension() {
    long backlogBefore = backlog();
    long allowedNanos = WaitTimeout.nanos(allowance.time());
    return () -> backlog() < backlogBefore || timeout.elapsedNanos() < allowedNanos;
  }

  private long backlog() {
    LockProtocol.Ticket sent = ticket;
    return sent == null ? 0 : sent.backlog();
  }
}
