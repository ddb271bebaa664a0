package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the guarded work within which a call was made, so that a stop of that work reaches the
 * call. Immutable.
 */
public record EnclosingWork(List<GuardedWork> works) {
  public static EnclosingWork ofThisThread() {
    return new EnclosingWork(WorkScope.works());
  }

  EnclosingWork except(Set<HeldKey> keys) {
    return works.isEmpty()
        ? this
        : new EnclosingWork(works.stream().filter(work -> !keys.contains(work.held)).toList());
  }

  boolean isStopped() {
    return works.stream().anyMatch(GuardedWork::mustStop);
  }

  /** Throws {@link io.leasehold.client.LeaseLostException} if any of the work was told to stop. */
  public void requireNoStop() {
    for (GuardedWork work : works) {
      if (work.mustStop()) {
        throw work.stopped("the enclosing work under " + work.held.name() + " must stop");
      }
    }
  }

  /**
   * Runs an action on a stop, possibly more than once, until a future completes. The action must
   * not block.
   */
  public void onStop(CompletableFuture<?> until, Runnable action) {
    Runnable listener =
        () -> {
          if (isStopped()) {
            action.run();
          }
        };
    for (GuardedWork work : works) {
      work.stopListeners.add(listener);
      var unused = until.whenComplete((result, failure) -> work.stopListeners.remove(listener));
    }
    listener.run();
  }

  /** Refuses a wait that could end only after this work has ended. */
  void requireNotBlocking(LockContext context, WaitQueue queue) {
    long permitsTaken =
        works.stream()
            .map(work -> work.held)
            .filter(
                held ->
                    held.context().equals(context)
                        && held.name().equals(queue.name())
                        && held.isHeld())
            .distinct()
            .mapToLong(held -> queue.permitsTakenBy(held.mode()))
            .sum();
    if (permitsTaken >= queue.permits()) {
      throw new IllegalStateException(
          "this thread holds lock "
              + queue.name()
              + " and would wait for itself; pass the Hold on instead");
    }
  }
}
