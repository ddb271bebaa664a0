package io.leasehold.raft.jraft.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks once a log index has been applied. Any thread may register a callback. The apply
 * thread reports progress, at no cost when there are no waiters.
 */
public final class AppliedWaiters {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedWaiters.class);

  private record Waiter(long index, Runnable done) {}

  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>((a, b) -> Long.compare(a.index(), b.index()));
  private volatile long appliedIndex;

  public long appliedIndex() {
    return appliedIndex;
  }

  public void whenApplied(long index, Runnable done) {
    if (appliedIndex < index) {
      synchronized (waiters) {
        if (appliedIndex < index) {
          waiters.add(new Waiter(index, done));
          return;
        }
      }
    }
    done.run();
  }

  public void applied(long index) {
    List<Runnable> served = new ArrayList<>();
    synchronized (waiters) {
      appliedIndex = index;
      for (Waiter next = waiters.peek();
          next != null && next.index() <= index;
          next = waiters.peek()) {
        served.add(waiters.remove().done());
      }
    }
    for (Runnable waiter : served) {
      try {
        waiter.run();
      } catch (RuntimeException e) {
        // A failing callback does not stop the member: the entry is already applied.
        LOG.error("a callback waiting for index {} failed", index, e);
      }
    }
  }
}
