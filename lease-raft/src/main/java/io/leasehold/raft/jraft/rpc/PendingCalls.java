package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the calls on one stream that await a response, and finds those that have timed out. Not
 * thread-safe.
 */
final class PendingCalls {
  /** A peer with more outstanding than this, in bytes or in requests, counts as lagging. */
  private static final long KEEPS_UP_BYTES_MAX = 64 << 10;

  private static final int KEEPS_UP_CALLS_MAX = 16;

  record Call(
      InvokeCallback callback,
      boolean hasEntries,
      boolean isVote,
      long sentNanos,
      long timeoutNanos,
      long bytes) {}

  /** By call ID, oldest first. */
  private final Map<Long, Call> calls = new LinkedHashMap<>();

  private long bytes;
  private long busySinceNanos;

  /** Calls after this ID count their timeout from {@link #progressNanos} at the earliest. */
  private long progressId = Long.MAX_VALUE;

  private long progressNanos;

  void add(long id, Call call) {
    if (calls.isEmpty()) {
      busySinceNanos = call.sentNanos();
    }
    calls.put(id, call);
    bytes += call.bytes();
  }

  /** Removes a call; returns null if it has timed out. */
  @Nullable Call take(long id) {
    Call call = calls.remove(id);
    if (call != null) {
      bytes -= call.bytes();
    }
    return call;
  }

  /**
   * Restarts the timeouts of the calls after an ID, which were queued behind a transfer. Earlier
   * calls have been overtaken, so the peer may have dropped them.
   */
  void progressed(long id, long nowNanos) {
    progressId = id;
    progressNanos = nowNanos;
  }

  List<Call> takeOverdue(long nowNanos) {
    List<Call> overdue = new ArrayList<>();
    for (var pending = calls.entrySet().iterator(); pending.hasNext(); ) {
      Map.Entry<Long, Call> next = pending.next();
      Call call = next.getValue();
      boolean isQueued =
          next.getKey() > progressId && nowNanos - progressNanos < call.timeoutNanos();
      if (!isQueued && nowNanos - call.sentNanos() >= call.timeoutNanos()) {
        pending.remove();
        bytes -= call.bytes();
        overdue.add(call);
      }
    }
    return overdue;
  }

  List<Call> takeAll() {
    List<Call> taken = new ArrayList<>(calls.values());
    calls.clear();
    bytes = 0;
    return taken;
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }

  boolean keepsUp() {
    return calls.size() <= KEEPS_UP_CALLS_MAX && bytes <= KEEPS_UP_BYTES_MAX;
  }

  boolean awaitsVote() {
    return calls.values().stream().anyMatch(Call::isVote);
  }

  /** Returns whether calls have been waiting since {@code moment} with nothing received. */
  boolean isWaitingSince(long receivedNanos, long moment) {
    return !calls.isEmpty() && busySinceNanos - moment < 0 && receivedNanos - moment < 0;
  }
}
