package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the callback of one AppendEntries request, to report the request and its response to an
 * {@link AppendListener} and to the {@link ReplicationWindow}.
 */
final class ObservedAppend implements InvokeCallback {
  private final Endpoint follower;
  private final long lastIndex;
  private final boolean hasEntries;
  private final long term;
  private final InvokeCallback callback;
  private final AppendListener listener;
  private final ReplicationWindow window;
  private final int bytes;
  private final LongConsumer heartbeatAcknowledged;

  private ObservedAppend(
      Endpoint follower,
      AppendEntriesRequest request,
      InvokeCallback callback,
      AppendListener listener,
      ReplicationWindow window,
      LongConsumer heartbeatAcknowledged) {
    this.follower = follower;
    this.lastIndex = request.getPrevLogIndex() + request.getEntriesCount();
    this.hasEntries = request.getEntriesCount() > 0;
    this.callback = callback;
    this.listener = listener;
    this.window = window;
    this.bytes = request.getData().size();
    this.term = request.getTerm();
    this.heartbeatAcknowledged = heartbeatAcknowledged;
  }

  /**
   * Notifies the listener of a request about to be sent; returns the callback for its response.
   *
   * @param heartbeatAcknowledged receives the term, if the request has no entries and the follower
   *     accepts it in that term
   */
  static ObservedAppend sent(
      Endpoint follower,
      AppendEntriesRequest request,
      InvokeCallback callback,
      AppendListener listener,
      ReplicationWindow window,
      LongConsumer heartbeatAcknowledged) {
    ObservedAppend append =
        new ObservedAppend(follower, request, callback, listener, window, heartbeatAcknowledged);
    window.sent(append.bytes);
    listener.sent(follower, Math.min(request.getCommittedIndex(), append.lastIndex));
    return append;
  }

  /** Reports that sending failed, so that no response will follow. */
  void notSent() {
    window.ended(bytes);
    listener.lost(follower);
  }

  @Override
  public void complete(@Nullable Object result, @Nullable Throwable error) {
    window.ended(bytes);
    callback.complete(result, error);
    if (error != null) {
      listener.lost(follower);
    } else if (result instanceof AppendEntriesResponse response && response.getSuccess()) {
      if (hasEntries) {
        listener.stored(follower, lastIndex);
      } else if (response.getTerm() == term) {
        heartbeatAcknowledged.accept(term);
      }
    }
  }

  @Override
  public @Nullable Executor executor() {
    return callback.executor();
  }
}
