package io.leasehold.raft.jraft.node;

import static io.leasehold.core.Polling.await;

import com.alipay.sofa.jraft.closure.InternalClosure;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that JRaft's callbacks are queued when all threads of its pools are busy. */
@Isolated
@Tag("cluster")
class ClosurePoolsTest {
  private static final int CALLBACKS = 150;

  @Test
  void noCallbackIsRejected(@TempDir Path root) {
    LocalCluster.started(root, 1).close();
    CompletableFuture<Void> released = new CompletableFuture<>();
    AtomicInteger ran = new AtomicInteger();
    InternalClosure internal =
        status -> {
          released.join();
          ran.incrementAndGet();
        };
    try {
      for (int i = 0; i < CALLBACKS; i++) {
        var unused = ThreadPoolsFactory.runClosureInThread("leasehold", internal);
        var unusedToo = ThreadPoolsFactory.runInThread("leasehold", () -> internal.run(null));
      }
    } finally {
      released.complete(null);
    }
    await("all have run").until(() -> ran.get() == 2 * CALLBACKS);
  }
}
