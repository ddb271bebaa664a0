package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.Executor;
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

  private int running;
  private boolean hasEnded;
  private long untilNanos;

  /** Sends the request to install a snapshot, which is answered when it has been installed. */
  void send(PeerLinkContext transport, InvokeCallback callback, Call call)
      throws RemotingException {
    long begunNanos = transport.clock().nanoTime();
    call.send(
        new InvokeCallback() {
          @Override
          public void complete(@Nullable Object result, @Nullable Throwable error) {
            long now = transport.clock().nanoTime();
            boolean isInstalled =
                result instanceof InstallSnapshotResponse response && response.getSuccess();
            ended(isInstalled ? now + Math.max(now - begunNanos, transport.silenceNanos()) : now);
            callback.complete(result, error);
          }

          @Override
          public @Nullable Executor executor() {
            return callback.executor();
          }
        });
    synchronized (this) {
      running++; // below 0 for a moment if the answer was quicker
    }
  }

  private synchronized void ended(long catchUpUntilNanos) {
    running--;
    if (!hasEnded || catchUpUntilNanos - untilNanos > 0) {
      hasEnded = true;
      untilNanos = catchUpUntilNanos;
    }
  }

  /** Returns whether a follower copies a snapshot, or has just done so. */
  synchronized boolean isInProgress(NanoClock clock) {
    return running > 0 || (hasEnded && clock.nanoTime() - untilNanos < 0);
  }
}
