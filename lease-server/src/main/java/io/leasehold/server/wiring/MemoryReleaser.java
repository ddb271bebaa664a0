package io.leasehold.server.wiring;

import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.server.watch.WatchHub;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Empties the buffers that a burst has filled, which only further writes would replace. */
record MemoryReleaser(WatchHub watches, ReplicaMaintenance engine) {
  private static final Logger log = LoggerFactory.getLogger(MemoryReleaser.class);

  private static final long INTERVAL_SECONDS = 30;

  void start(ScheduledExecutorService timer) {
    var unused =
        timer.scheduleWithFixedDelay(
            this::release, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void release() {
    watches.evictOldChanges();
    try {
      engine.flushLargeMemtables();
    } catch (StateStoreException e) {
      log.debug("cannot flush; the next write reports a lasting failure", e);
    }
  }
}
