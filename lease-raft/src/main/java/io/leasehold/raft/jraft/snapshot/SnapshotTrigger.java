package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.error.RaftError;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers snapshots by entries, bytes and time, one at a time. JRaft takes none by itself. One
 * thread checks at a time, and may wait for JRaft's locks; any thread queries.
 */
public final class SnapshotTrigger {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTrigger.class);
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Describes what has happened since the last snapshot.
   *
   * @param entries how many entries were applied
   * @param bytes the size of those entries
   * @param obsoleteBytes the size of the tables that the state no longer has, but the snapshot does
   */
  public record Changes(long entries, long bytes, long obsoleteBytes) {}

  private final NanoClock clock;
  private final Runnable saved;
  private volatile boolean isInProgress;
  private volatile boolean hasFailed;
  private volatile boolean awaitsEntry;
  private volatile long endedNanos;

  /**
   * @param saved runs after each snapshot
   */
  public SnapshotTrigger(NanoClock clock, Runnable saved) {
    this.clock = clock;
    this.saved = saved;
    this.endedNanos = clock.nanoTime();
  }

  /** Returns whether a snapshot could start now. */
  public boolean isReady() {
    return !isInProgress && (!hasFailed || clock.nanoTime() - endedNanos >= RETRY_NANOS);
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#snapshotAwaitsEntry}. */
  public boolean awaitsEntry() {
    return awaitsEntry;
  }

  /** Starts a snapshot if one is due. */
  public void check(Node node, LogLimits limits, Supplier<Changes> sinceLast) {
    if (!isReady()) {
      return;
    }
    Changes changes = sinceLast.get();
    boolean freesTables = changes.obsoleteBytes() >= limits.snapshotBytes();
    awaitsEntry = freesTables && changes.entries() <= 0;
    boolean isDue =
        freesTables
            || changes.entries() >= limits.snapshotEntries()
            || changes.bytes() >= limits.snapshotBytes()
            || clock.nanoTime() - endedNanos >= INTERVAL_NANOS;
    if (isDue && changes.entries() > 0) {
      take(node);
    }
  }

  private void take(Node node) {
    isInProgress = true;
    try {
      node.snapshot(
          status -> {
            ended(status.isOk());
            if (status.isOk()) {
              saved.run();
            } else if (status.getRaftError() != RaftError.EBUSY) { // busy fetching the leader's
              LOG.info("no snapshot was taken: {}", status.getErrorMsg());
            }
          });
    } catch (RuntimeException e) {
      ended(false);
      LOG.warn("cannot start a snapshot", e);
    }
  }

  private void ended(boolean isSaved) {
    endedNanos = clock.nanoTime();
    hasFailed = !isSaved;
    isInProgress = false;
  }
}
