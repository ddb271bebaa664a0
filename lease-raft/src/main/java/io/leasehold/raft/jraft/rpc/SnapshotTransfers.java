package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the followers that copy a snapshot of this member. Any thread. */
final class SnapshotTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfers.class);

  /** Sends a request. */
  interface Call {
    void send(InvokeCallback callback) throws RemotingException;
  }

  private final Consumer<Endpoint> answered;
  private final List<Transfer> running = new CopyOnWriteArrayList<>();

  /**
   * @param answered receives a follower once JRaft has handled all its answers
   */
  SnapshotTransfers(Consumer<Endpoint> answered) {
    this.answered = answered;
  }

  /**
   * Sends the request to install a snapshot, which is answered when it has been installed.
   *
   * @param index the snapshot's
   * @param failures reports a request that could not be sent
   */
  void send(Endpoint follower, long index, Executor failures, InvokeCallback callback, Call call) {
    Transfer transfer = new Transfer(follower, index, callback);
    running.add(transfer);
    try {
      call.send(transfer);
    } catch (RemotingException e) {
      // JRaft may discard this failure like any answer. The caller holds the replicator's lock.
      failures.execute(() -> transfer.complete(null, e));
    } catch (RuntimeException e) {
      running.remove(transfer);
      throw e;
    }
  }

  /** Returns the indexes of the snapshots that are being copied. */
  List<Long> indexes() {
    return running.stream().map(transfer -> transfer.index).toList();
  }

  /**
   * Ends the transfers of snapshots before an index, which frees their files. The follower goes on
   * with the newest snapshot, and keeps the files that both have.
   */
  void endBefore(long index) {
    for (Transfer transfer : running) {
      if (transfer.index < index) {
        LOG.warn(
            "no room to keep the snapshot that {} copies, and the log after it; sending a newer one",
            transfer.follower);
        transfer.complete(null, new RemotingException("the snapshot is outdated"));
      }
    }
  }

  private final class Transfer implements InvokeCallback {
    private final Endpoint follower;
    private final long index;
    private final InvokeCallback callback;
    private final AtomicBoolean isEnded = new AtomicBoolean();

    Transfer(Endpoint follower, long index, InvokeCallback callback) {
      this.follower = follower;
      this.index = index;
      this.callback = callback;
    }

    @Override
    public void complete(@Nullable Object result, @Nullable Throwable error) {
      if (!isEnded.compareAndSet(false, true)) {
        return;
      }
      try {
        callback.complete(result, error);
      } finally {
        // Only now does the replicator show which entries the follower needs.
        running.remove(this);
      }
      if (running.stream().noneMatch(other -> other.follower.equals(follower))) {
        answered.accept(follower);
      }
    }

    @Override
    public @Nullable Executor executor() {
      return callback.executor();
    }
  }
}
