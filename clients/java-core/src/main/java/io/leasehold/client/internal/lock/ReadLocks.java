package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tracks the read locks that a thread has taken, since a writer in their queue would make it wait
 * for itself.
 */
public final class ReadLocks {
  private static final ThreadLocal<List<HeldKey>> TAKEN = ThreadLocal.withInitial(ArrayList::new);

  private ReadLocks() {}

  public static void add(HeldKey reader) {
    held().add(reader);
  }

  private static List<HeldKey> held() {
    List<HeldKey> taken = TAKEN.get();
    taken.removeIf(key -> !key.isHeld());
    return taken;
  }

  /** Returns whether this thread has taken a read lock of the queue's name, or works under one. */
  public static boolean isReading(LockContext context, WaitQueue queue) {
    return Stream.concat(held().stream(), WorkScope.works().stream().map(work -> work.held))
        .anyMatch(
            key ->
                key.mode() == WaitQueue.Mode.READ
                    && key.context().equals(context)
                    && key.name().equals(queue.name())
                    && key.isHeld());
  }
}
