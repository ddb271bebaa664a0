package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.protocol.LockProtocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Extends a wait that ends before the first response, so that a short wait gets a free lock. It
 * extends it again only while the client's earlier acquires are being answered. Any thread.
 */
final class FirstResponse {
  private static final Duration EXTENSION = Duration.ofMillis(250);

  /** Null until the request is sent. */
  volatile LockProtocol.@Nullable Ticket ticket;

  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  void endWait() {
    arrived.complete(null);
  }

  /** Blocks, and returns whether the response has come. */
  boolean await() {
    long before;
    do {
      before = backlog();
    } while (!Waits.await(arrived, EXTENSION) && backlog() < before);
    return arrived.isDone();
  }

  /** As {@link #await}, as a direct future. */
  CompletableFuture<Boolean> future(ClientContext core) {
    long before = backlog();
    return core.within(EXTENSION.toNanos(), arrived)
        .thenCompose(
            isInTime ->
                !isInTime && backlog() < before
                    ? future(core)
                    : CompletableFuture.completedFuture(isInTime));
  }

  private long backlog() {
    LockProtocol.Ticket sent = ticket;
    return sent == null ? 0 : sent.backlog();
  }
}
