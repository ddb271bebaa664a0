package io.leasehold.server.wiring;

import io.leasehold.raft.Leadership;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies server components of leader changes, and reports when the member is ready. It is ready
 * when it serves clients and knows a leader, in either order.
 *
 * <p>Any thread. The notifying thread reads the leadership under the lock, so components never end
 * up with older state than the replica.
 */
public final class LeadershipNotifier {
  private final Supplier<Leadership> leadership;
  private final List<Consumer<Leadership>> parts;
  private @Nullable Consumer<String> ready;

  /**
   * @param leadership the replica's current view of leadership
   * @param parts notified in this order, possibly twice of the same state
   */
  public LeadershipNotifier(Supplier<Leadership> leadership, List<Consumer<Leadership>> parts) {
    this.leadership = leadership;
    this.parts = List.copyOf(parts);
  }

  /** Notifies the components of the current leadership. */
  public synchronized void changed() {
    Leadership now = leadership.get();
    parts.forEach(part -> part.accept(now));
    logReady(now);
  }

  /**
   * Records that the ports are open, and that the member has caught up with the log.
   *
   * @param whenReady receives the leader's name, once, as soon as there is one
   */
  public synchronized void serves(Consumer<String> whenReady) {
    ready = whenReady;
    changed();
  }

  private void logReady(Leadership now) {
    Consumer<String> due = ready;
    if (due != null && now.leader() != null) {
      ready = null;
      due.accept(now.leader());
    }
  }
}
