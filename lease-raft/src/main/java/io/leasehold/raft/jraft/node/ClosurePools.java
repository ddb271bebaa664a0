package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.raft.jraft.internals.JraftInternals;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Makes JRaft's two thread pools for callbacks queue tasks instead of rejecting them. A rejected
 * callback is never repeated, so the request or replicator that awaits it would hang. The pools are
 * shared by all members in a JVM.
 */
final class ClosurePools {
  /** JRaft's own limit. Tasks may wait for the node's lock, so few threads would not do. */
  private static final int THREADS_MAX = 100;

  private static final int OVERFLOW_THREADS = 4;
  private static final long IDLE_SECONDS = 60;

  static {
    // The queue is bounded by the callbacks that can be pending: entries and calls in flight.
    ThreadPoolExecutor overflow =
        pool(OVERFLOW_THREADS, OVERFLOW_THREADS, new LinkedBlockingQueue<>());
    overflow.allowCoreThreadTimeOut(true);
    // A pool with a queue of its own would start all its threads before it reused one.
    ThreadPoolExecutor group = pool(0, THREADS_MAX, new SynchronousQueue<>());
    for (ThreadPoolExecutor pool : List.of(group, JraftInternals.CALLBACK_POOL)) {
      pool.setRejectedExecutionHandler((task, full) -> overflow.execute(task));
    }
    ThreadPoolsFactory.registerThreadPool(RaftSettings.GROUP, group);
  }

  private ClosurePools() {}

  /** Sets the pools up, once. Call before a node starts. */
  static void ensureSet() {}

  private static ThreadPoolExecutor pool(int kept, int most, BlockingQueue<Runnable> queue) {
    return new ThreadPoolExecutor(
        kept,
        most,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        queue,
        new DefaultThreadFactory("raft-callback", true));
  }
}
