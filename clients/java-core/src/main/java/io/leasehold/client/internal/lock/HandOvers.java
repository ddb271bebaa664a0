package io.leasehold.client.internal.lock;

import io.leasehold.client.HandOverRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the latest request that a holder hand over, and notes a missed deadline. Any thread. */
public final class HandOvers {
  private static final Logger LOG = LoggerFactory.getLogger(HandOvers.class);

  private final HeldKey held;
  private final CompletableFuture<HandOverRequest> first = new CompletableFuture<>();
  private volatile @Nullable HandOverRequest latest;

  /** Whether the holder has seen a request, or has a future that shows it. */
  private volatile boolean isObserved;

  HandOvers(HeldKey held) {
    this.held = held;
  }

  /** Takes a request of the cluster, which each new stream repeats. */
  void asked(HandOverRequest request) {
    if (request.equals(latest)) {
      return;
    }
    latest = request;
    request
        .within()
        .ifPresent(
            time -> {
              LOG.warn(
                  "{} asks to hand over {} within {} ms; after that its lease is not renewed",
                  request.by(),
                  held.key(),
                  time.toMillis());
              var unused =
                  held.context()
                      .scheduler()
                      .within(WaitTimeout.nanos(time), held.released())
                      .thenAccept(
                          isInTime -> {
                            if (!isInTime) {
                              held.lease()
                                  .markOverdue(
                                      "the hand-over of "
                                          + held.key()
                                          + " that "
                                          + request.by()
                                          + " asked for");
                            }
                          });
            });
    first.complete(request);
  }

  /** Takes a request of this process, which replaces none of the cluster. */
  public void askLocally(HandOverRequest request) {
    first.complete(request);
  }

  /** Returns a direct future of the latest request, or else of the first that comes. */
  public CompletableFuture<HandOverRequest> request() {
    HandOverRequest known = latest;
    return known == null ? first : CompletableFuture.completedFuture(known);
  }

  /**
   * As {@link #request}, for the holder's code, which can stop because of the request from now on.
   */
  public CompletableFuture<HandOverRequest> heed() {
    isObserved = true;
    return request();
  }

  /** As {@link #heed}, but only returns whether there is a request now. */
  public boolean poll() {
    return request().isDone() && heed().isDone();
  }

  /** Returns whether the holder's code can have stopped because of a request. */
  boolean isKnownToHolder() {
    return isObserved && request().isDone();
  }
}
