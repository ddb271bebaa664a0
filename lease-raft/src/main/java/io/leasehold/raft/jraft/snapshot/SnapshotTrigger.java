package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.Node;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers a snapshot every N applied entries, one at a time. It waits while a follower copies one:
 * the log would lose the entries that this follower needs next, again and again. JRaft's timed
 * snapshots bound the log meanwhile.
 */
public final class SnapshotTrigger {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTrigger.class);

  private final Supplier<@Nullable Node> node;
  private final Executor executor;
  private final long entries;
  private final AtomicBoolean isInProgress = new AtomicBoolean();
  private final AtomicLong index = new AtomicLong();
  private final BooleanSupplier isPostponed;

  /**
   * @param node supplies no node while this member is not participating in Raft
   * @param isPostponed no snapshot is taken while it holds
   * @param executor may wait for JRaft's locks
   * @param entries the number of entries between snapshots
   * @param appliedIndex the applied index at startup
   */
  public SnapshotTrigger(
      Supplier<@Nullable Node> node,
      BooleanSupplier isPostponed,
      Executor executor,
      long entries,
      long appliedIndex) {
    this.node = node;
    this.isPostponed = isPostponed;
    this.executor = executor;
    this.entries = entries;
    index.set(appliedIndex);
  }

  /** Returns the index at which the last snapshot started. Any thread. */
  public long index() {
    return index.get();
  }

  /** Entries up to this one are in the state. On the apply thread. */
  public void applied(long appliedIndex) {
    if (appliedIndex - index.get() >= entries
        && !isPostponed.getAsBoolean()
        && isInProgress.compareAndSet(false, true)) {
      index.set(appliedIndex);
      executor.execute(this::take);
    }
  }

  private void take() {
    Node current = node.get();
    if (current == null) {
      isInProgress.set(false);
      return;
    }
    try {
      current.snapshot(
          status -> {
            isInProgress.set(false);
            if (!status.isOk()) {
              LOG.info("no snapshot was taken: {}", status.getErrorMsg());
            }
          });
    } catch (RuntimeException e) {
      isInProgress.set(false);
      LOG.warn("cannot start a snapshot", e);
    }
  }
}
