package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that callers wait outside of monitors. A virtual thread that waits in a monitor, or holds
 * one, pins its carrier before JDK 24.
 */
@Timeout(60)
final class VirtualThreadsTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void callersWaitOutsideOfMonitors() throws Exception {
    try (SimulatedCluster cluster = new SimulatedCluster()) {
      assertThat(Session.open(cluster.context, LONG, OnLoss.STAY_LOST).lock("l").tryLock())
          .isTrue();
      Session session = Session.open(cluster.context, LONG, OnLoss.GRANT_ANEW);
      assertParks(cluster, () -> session.lock("l").tryLock(LONG));
      cluster.fallSilent();
      cluster.pass(LONG);
      assertParks(cluster, () -> session.awaitLease(LONG));
    }
  }

  private static void assertParks(SimulatedCluster cluster, Callable<?> call) throws Exception {
    Thread caller = new Thread(new FutureTask<>(call));
    caller.start();
    cluster.awaitThat(
        "it is parked without a monitor",
        () -> {
          ThreadInfo info =
              ManagementFactory.getThreadMXBean()
                  .getThreadInfo(new long[] {caller.getId()}, true, false)[0];
          return info.getThreadState() == Thread.State.TIMED_WAITING
              && info.getStackTrace()[0].getMethodName().equals("park")
              && info.getLockedMonitors().length == 0;
        });
    caller.interrupt();
    caller.join();
  }
}
