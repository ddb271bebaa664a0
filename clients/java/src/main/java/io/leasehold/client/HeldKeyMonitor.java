package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService.Outcome;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the key of a holder was deleted, or is not first in a history to which the client
 * has moved. Watches the key only if the lock service does not report its loss. Any thread.
 */
final class HeldKeyMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HeldKeyMonitor.class);

  /** A key that is held only briefly needs no watch. */
  private static final long WATCH_AFTER_NANOS = Duration.ofMillis(50).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final ClientContext core;
  private final QueueEntry entry;
  private final Consumer<LossReason> onLoss;
  private final Runnable historyListener = this::historyChanged;

  /** The history in which the key was created. */
  private final long firstHistory;

  /**
   * The lease's deadline when the client left the entry's history; null before any move. Renewals
   * in the new history prove nothing about the key, so it must be verified by then.
   */
  private volatile @Nullable Deadline verifyBy;

  private record Deadline(long history, long nanos) {}

  /** Starts the watch. */
  @GuardedBy("this")
  private @Nullable Future<?> timer;

  @GuardedBy("this")
  private @Nullable Watcher watcher;

  private volatile boolean isClosed;

  /** {@code onLoss} may be called on any thread, and more than once. It must not block. */
  HeldKeyMonitor(ClientContext core, QueueEntry entry, Consumer<LossReason> onLoss) {
    this.core = core;
    this.entry = entry;
    this.onLoss = onLoss;
    this.firstHistory = entry.history();
  }

  void start() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      core.histories().addListener(historyListener);
    }
    if (entry.isOfFormerHistory()) {
      core.owner().execute(historyListener);
    }
    var unused =
        entry
            .ended()
            .thenAccept(
                outcome -> {
                  if (outcome == Outcome.UNSUPPORTED) {
                    watchSoon();
                  } else {
                    lose();
                  }
                });
  }

  private synchronized void watchSoon() {
    if (!isClosed) {
      timer = core.owner().executeAt(core.clock().nanoTime() + WATCH_AFTER_NANOS, this::watch);
    }
  }

  /** Runs on the owner thread. */
  private synchronized void watch() {
    if (!isClosed) {
      watcher =
          core.watches()
              .watch(
                  KeyRange.of(entry.key()),
                  firstHistory,
                  entry.createRevision() + 1,
                  this::heard,
                  Runnable::run);
    }
  }

  /** Runs on the owner thread. */
  private void heard(WatchEvent event) {
    if (event instanceof Changed changed) {
      // A new value, as when a leader proclaims one, changes nothing.
      if (changed.changes().stream().anyMatch(KeyChange::isDeletion)) {
        lose();
      }
    } else if (event instanceof Compacted) {
      // The watch may have missed the deletion.
      verify();
    }
  }

  /** Runs on the owner thread. */
  private void historyChanged() {
    Deadline before = verifyBy;
    long history = entry.history();
    if (entry.isOfFormerHistory() && (before == null || before.history != history)) {
      long nanos = core.clock().nanoTime() + WaitTimeout.nanos(entry.lease().remaining());
      verifyBy = new Deadline(history, nanos);
      var unused = core.owner().executeAt(nanos, this::loseIfOverdue);
    }
    verify();
  }

  /** Returns how long the key may be trusted without a verification; empty if it needs none. */
  OptionalLong leftNanos() {
    Deadline deadline = verifyBy;
    return deadline == null || deadline.history != entry.history()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, deadline.nanos - core.clock().nanoTime()));
  }

  /** Reports the loss if the key was not verified in time, so that it stays lost. */
  void loseIfOverdue() {
    if (!isClosed && leftNanos().orElse(1) == 0) {
      lose();
    }
  }

  private void verify() {
    if (isClosed) {
      return;
    }
    var unused =
        entry
            .verify()
            .whenComplete(
                (isHeld, failure) -> {
                  if (failure != null) {
                    LOG.debug("{} cannot be read yet", entry.key(), failure);
                    var unusedRetry =
                        core.owner().executeAt(core.clock().nanoTime() + RETRY_NANOS, this::verify);
                  } else if (!isHeld) {
                    lose();
                  }
                });
  }

  private void lose() {
    LossReason reason = entry.isOfFormerHistory() ? LossReason.HISTORY_CHANGED : LossReason.REVOKED;
    onLoss.accept(entry.lease().lossReason().orElse(reason));
  }

  synchronized void close() {
    isClosed = true;
    entry.forget();
    core.histories().removeListener(historyListener);
    if (timer != null) {
      boolean unused = timer.cancel(false);
    }
    if (watcher != null) {
      watcher.close();
    }
  }
}
