package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.reflect.Field;

/**
 * Starts the election timer of a learner that becomes a voter.
 *
 * <p>JRaft starts no timer on a member that starts as a learner, even after its promotion. Such a
 * voter would never campaign, even if it alone had the whole log. Stateless; any thread.
 */
final class ElectionTimerStarter {
  private ElectionTimerStarter() {}

  /** Starts the timer unless it runs. It does nothing in a leader or a candidate. */
  static void start(Node node) {
    try {
      Field field = NodeImpl.class.getDeclaredField("electionTimer");
      field.setAccessible(true);
      if (field.get(node) instanceof RepeatedTimer timer) {
        timer.start();
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("JRaft's node has no election timer", e);
    }
  }
}
