package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.PaddedValues;
import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.cluster.Testbed;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Sizes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Adds large values to any workload. Some clients overwrite them, and slow clients list and watch
 * them.
 */
public final class LargeValues {
  private static final RecordedKeyRange KEYS = RecordedKeyRange.prefix("large/");

  /** One read must be able to return all live values. Their history fills the quota. */
  private static final int HEAP_TO_LIVE_VALUES = 32;

  /** Smaller values need several writers to reach the rate. */
  private static final int BYTES_IN_FLIGHT = 1_600_000;

  private static final int READERS = 3;
  private static final int UNREAD_MILLIS_MAX = 15_000;
  private static final long LOOK_MILLIS = 20;
  private static final long READ_MILLIS = 500;
  private static final long REST_MILLIS = 4000;
  private static final Duration WRITE_MAX = Duration.ofSeconds(10);

  private final Sizes sizes;
  private final AtomicLong writtenBytes;
  private final CanonicalWatches watches;
  private final BooleanSupplier isIdle;

  private final AtomicLong nextWriteNanos = new AtomicLong();

  private LargeValues(
      Sizes sizes, AtomicLong writtenBytes, CanonicalWatches watches, BooleanSupplier isIdle) {
    this.sizes = sizes;
    this.writtenBytes = writtenBytes;
    this.watches = watches;
    this.isIdle = isIdle;
  }

  /**
   * Starts the clients and the measuring of the members, if the cluster has sizes.
   *
   * @param isIdle whether no client may write
   * @param out receives a line about disk and memory from time to time
   */
  public static void begin(
      WorkloadContext context,
      Testbed<?> cluster,
      CanonicalWatches watches,
      BooleanSupplier isIdle,
      Consumer<String> out) {
    Sizes sizes = cluster.sizes();
    if (sizes != null) {
      context.record(sizes);
      context.startClient("resources", 0, new ResourcePoll(cluster, out));
      context.startClients(
          BYTES_IN_FLIGHT / sizes.valueBytes(),
          "large-values",
          new LargeValues(sizes, cluster.writtenBytes, watches, isIdle)::write);
      context.startClients(READERS, "slow-reader", LargeValues::readSlowly);
    }
  }

  private void write(WorkloadClient client) throws InterruptedException {
    long nowNanos = client.context().clock().nowNanos();
    long gapNanos = TimeUnit.SECONDS.toNanos(sizes.valueBytes()) / sizes.bytesPerSecond();
    long dueNanos = nextWriteNanos.updateAndGet(last -> Math.max(nowNanos, last + gapNanos));
    client.sleep(TimeUnit.NANOSECONDS.toMillis(dueNanos - nowNanos));

    if (isIdle.getAsBoolean() || sizes.isResting(dueNanos)) {
      return;
    }
    long keys = sizes.heapBytes() / HEAP_TO_LIVE_VALUES / sizes.valueBytes();
    String value = PaddedValues.name(client.context().value(), sizes.valueBytes());
    Op op =
        client.call(
            new Request.Put(KEYS.key() + client.random().nextLong(keys), value, 0, false),
            WRITE_MAX);
    if (op.isOk()) {

      writtenBytes.addAndGet(sizes.valueBytes());
      // The checkers need every revision, so a watch must see it before members compact it.
      while (!watches.hasSeen(op.revision())) {
        client.sleep(LOOK_MILLIS);
      }
    }
  }

  private static void readSlowly(WorkloadClient client) throws InterruptedException {
    client.sleepAbout(REST_MILLIS);
    int unreadMillis = client.between(0, UNREAD_MILLIS_MAX);
    if (client.chance(0.5)) {
      client.callSlowly(Request.Range.of(KEYS), Duration.ofMillis(unreadMillis));
      return;
    }
    List<String> members = client.context().members();
    String member = members.get(client.random().nextInt(members.size()));
    try (RecordedWatch watch =
        client.context().watch(member, WatchPlan.of(KEYS, 0), RecordedWatch.Reading.WHEN_TOLD)) {
      client.sleep(unreadMillis);
      watch.read();
      client.sleepAbout(READ_MILLIS);
    }
  }
}
