package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.option.RaftOptions;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Bounds the bytes that are in flight to each follower. JRaft limits only the number of requests,
 * but reads that limit before each one. So the limit is lowered while large requests are in flight.
 * Three requests are always allowed. Any thread.
 */
final class ReplicationWindow {
  /** With a lower limit, JRaft would send entries again whenever two responses swap places. */
  private static final int LIMIT_MIN = 2;

  private final RaftOptions options;
  private final int requestsMax;
  private final long bytesMax;

  /** The sizes of the large requests in flight, the largest first. */
  private final PriorityQueue<Integer> large = new PriorityQueue<>(Comparator.reverseOrder());

  ReplicationWindow(RaftOptions options, long bytesMax) {
    this.options = options;
    this.requestsMax = options.getMaxReplicatorInflightMsgs();
    this.bytesMax = bytesMax;
  }

  void sent(int bytes) {
    if (isLarge(bytes)) {
      synchronized (this) {
        large.add(bytes);
        adjust();
      }
    }
  }

  void ended(int bytes) {
    if (isLarge(bytes)) {
      synchronized (this) {
        large.remove(bytes);
        adjust();
      }
    }
  }

  private boolean isLarge(int bytes) {
    return bytes > bytesMax / requestsMax;
  }

  private void adjust() {
    Integer largest = large.peek();
    options.setMaxReplicatorInflightMsgs(
        largest == null ? requestsMax : (int) Math.max(LIMIT_MIN, bytesMax / largest));
  }
}
