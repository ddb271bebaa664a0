package io.leasehold.server.process;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one full collection after a burst, when the member is idle and the pause will be short. G1's
 * own cycles leave that garbage resident. One thread.
 */
public final class IdleCollector {
  private static final Logger LOG = LoggerFactory.getLogger(IdleCollector.class);

  private static final long INTERVAL_MILLIS = 30_000;
  private static final long IDLE_CPU_MILLIS = INTERVAL_MILLIS / 10;
  private static final long BURST_BYTES = 48 << 20;

  /** By then {@code MemoryReleaser} has emptied its buffers. */
  private static final int IDLE_CHECKS = 4;

  /** The JVM reports one processor for any smaller CPU quota, which would stretch the pause. */
  private static final int PROCESSORS_MIN = 2;

  private static final long OBJECTS_MAX = 10_000;

  private static final long USED_BYTES_MAX = 512 << 20;
  private static final long ELECTION_TIMEOUT_MIN_MILLIS = 1000;

  /** Longer ordinary pauses show a slow machine. */
  private static final long MEAN_PAUSE_MAX_MILLIS = 100;

  /** Describes the process at one moment. */
  record Reading(
      long cpuMillis,
      long heapBytes,
      long usedBytes,
      long objects,
      long meanPauseMillis,
      int processors) {}

  private final long electionTimeoutMillis;
  private final LongSupplier objects;
  private long cpuMillis;
  private int idleChecks;

  /** The smallest heap since the last collection. */
  private long quietHeapBytes = Long.MAX_VALUE;

  public IdleCollector(long electionTimeoutMillis, LongSupplier objects) {
    this.electionTimeoutMillis = electionTimeoutMillis;
    this.objects = objects;
  }

  public void start(ScheduledExecutorService timer) {
    quietHeapBytes = Runtime.getRuntime().totalMemory();
    var unused =
        timer.scheduleWithFixedDelay(
            this::check, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void check() {
    Reading before = read();
    if (isDue(before)) {
      long pausedMillis = total(GarbageCollectorMXBean::getCollectionTime);
      ManagementFactory.getMemoryMXBean().gc();
      quietHeapBytes = Runtime.getRuntime().totalMemory();
      LOG.info(
          "idle after a burst: shrank the heap from {} to {} MiB in {} ms",
          before.heapBytes() >> 20,
          quietHeapBytes >> 20,
          total(GarbageCollectorMXBean::getCollectionTime) - pausedMillis);
    }
  }

  boolean isDue(Reading now) {
    idleChecks = now.cpuMillis() - cpuMillis < IDLE_CPU_MILLIS ? idleChecks + 1 : 0;
    boolean isShort =
        now.objects() <= OBJECTS_MAX
            && now.usedBytes() <= USED_BYTES_MAX
            && now.processors() >= PROCESSORS_MIN
            && now.meanPauseMillis() <= MEAN_PAUSE_MAX_MILLIS
            && electionTimeoutMillis >= ELECTION_TIMEOUT_MIN_MILLIS;
    boolean isDue =
        idleChecks >= IDLE_CHECKS && isShort && now.heapBytes() - quietHeapBytes >= BURST_BYTES;
    cpuMillis = now.cpuMillis();
    quietHeapBytes = isDue ? now.heapBytes() : Math.min(quietHeapBytes, now.heapBytes());
    return isDue;
  }

  private static long total(ToLongFunction<GarbageCollectorMXBean> figure) {
    return ManagementFactory.getGarbageCollectorMXBeans().stream().mapToLong(figure).sum();
  }

  private Reading read() {
    long pauses = total(GarbageCollectorMXBean::getCollectionCount);
    long heap = Runtime.getRuntime().totalMemory();
    return new Reading(
        ProcessHandle.current()
            .info()
            .totalCpuDuration()
            .map(Duration::toMillis)
            .orElse(cpuMillis + INTERVAL_MILLIS),
        heap,
        heap - Runtime.getRuntime().freeMemory(),
        objects.getAsLong(),
        total(GarbageCollectorMXBean::getCollectionTime) / Math.max(1, pauses),
        Runtime.getRuntime().availableProcessors());
  }
}
