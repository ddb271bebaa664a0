package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import io.leasehold.core.time.NanoClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the followers that copy this member's snapshot. Afterwards a follower needs the entries
 * that were appended meanwhile, for which it gets as much time again. Any thread.
 */
final class SnapshotTransfers {
  /** Sends a request. */
  interface Call {
    void send(InvokeCallback callback) throws RemotingException;
  }

  private final Consumer<Endpoint> answered;

  /** The follower of each request that has no answer yet. */
  private final List<Endpoint> running = new ArrayList<>();

  private boolean hasEnded;
  private long untilNanos;

  /**
   * @param answered receives a follower once JRaft has handled all its answers
   */
  SnapshotTransfers(Consumer<Endpoint> answered) {
    this.answered = answered;
  }

  /** Sends the request to install a snapshot, which is answered when it has been installed. */
  void send(Endpoint follower, PeerLinkContext transport, InvokeCallback callback, Call call) {
    long begunNanos = transport.clock().nanoTime();
    synchronized (this) {
      running.add(follower);
    }
    InvokeCallback observed =
        new InvokeCallback() {
          @Override
          public void complete(@Nullable Object result, @Nullable Throwable error) {
            long now = transport.clock().nanoTime();
            boolean isInstalled =
                result instanceof InstallSnapshotResponse response && response.getSuccess();
            long catchUpNanos = Math.max(now - begunNanos, transport.silenceNanos());
            ended(follower, isInstalled ? now + catchUpNanos : now);
            callback.complete(result, error);
            if (!isRunning(follower)) {
              answered.accept(follower);
            }
          }

          @Override
          public @Nullable Executor executor() {
            return callback.executor();
          }
        };
    try {
      call.send(observed);
    } catch (RemotingException e) {
      // JRaft may discard this failure like any answer. The caller holds the replicator's lock.
      transport.callbacks().execute(() -> observed.complete(null, e));
    } catch (RuntimeException e) {
      ended(follower, begunNanos);
      throw e;
    }
  }

  private synchronized void ended(Endpoint follower, long catchUpUntilNanos) {
    running.remove(follower);
    if (!hasEnded || catchUpUntilNanos - untilNanos > 0) {
      hasEnded = true;
      untilNanos = catchUpUntilNanos;
    }
  }

  private synchronized boolean isRunning(Endpoint follower) {
    return running.contains(follower);
  }

  /** Returns whether a follower copies a snapshot, or has just done so. */
  synchronized boolean isInProgress(NanoClock clock) {
    return !running.isEmpty() || (hasEnded && clock.nanoTime() - untilNanos < 0);
  }
}
