package io.leasehold.client;

import io.leasehold.client.internal.LockTimes;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Exports a client's {@link ClientStatistics} and the times of its locks to Micrometer, an optional
 * dependency: {@code new LeaseClientMetrics(client).bindTo(registry)}.
 *
 * <p>The tag {@code client} is the client's name, or {@code client} if it has none; with a number
 * appended if the registry has a client of that name already.
 */
public final class LeaseClientMetrics implements MeterBinder {
  private static final String LEASES = "lease.client.leases";
  private static final String CLIENT = "client";

  /** The bounds of the histograms' buckets. */
  private static final long[] BOUNDS_MILLIS = {
    1, 3, 10, 30, 100, 300, 1000, 3000, 10_000, 60_000, 600_000
  };

  private final LeaseClient client;

  /** Creates the metrics of a client. Register them with {@link #bindTo}. */
  public LeaseClientMetrics(LeaseClient client) {
    this.client = client;
  }

  /** Returns a tag that no other client has: of two equal meters a registry keeps the first. */
  private Tags tags(MeterRegistry registry) {
    String name = client.name().isEmpty() ? CLIENT : client.name();
    String label = name;
    for (int number = 2; registry.find(LEASES).tag(CLIENT, label).meter() != null; number++) {
      label = name + "-" + number;
    }
    return Tags.of(CLIENT, label);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Tags tags = tags(registry);
    Gauge.builder(LEASES, client, c -> c.statistics().leasesKept())
        .tags(tags)
        .description("Leases that are kept alive")
        .register(registry);
    FunctionCounter.builder(
            "lease.client.renewals.sent", client, c -> c.statistics().renewalsSent())
        .tags(tags)
        .description("Renewals that were sent")
        .register(registry);
    FunctionTimer.builder(
            "lease.client.renewals",
            client,
            c -> c.statistics().renewalsAnswered(),
            c -> c.statistics().renewalRoundTrips().toNanos(),
            TimeUnit.NANOSECONDS)
        .tags(tags)
        .description("Renewals that were answered, and how long that took")
        .register(registry);
    FunctionCounter.builder(
            "lease.client.streams.opened", client, c -> c.statistics().streamsOpened())
        .tags(tags)
        .description("Streams of renewals that were opened")
        .register(registry);
    for (LossReason reason : EnumSet.complementOf(EnumSet.of(LossReason.CLOSED))) {
      FunctionCounter.builder(
              "lease.client.leases.lost",
              client,
              c -> c.statistics().leasesLost().getOrDefault(reason, 0L))
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .tags(tags)
          .description("Leases that were lost")
          .register(registry);
    }
    String wait = "lease.client.locks.wait";
    String waiting = "Waits for locks and permits";
    client.addRecorder(
        new LockTimers(
            histogram(wait, waiting, tags.and("acquired", "true")).register(registry),
            histogram(wait, waiting, tags.and("acquired", "false")).register(registry),
            histogram("lease.client.locks.held", "How long locks and permits were held", tags)
                .register(registry)));
  }

  private static Timer.Builder histogram(String name, String description, Tags tags) {
    return Timer.builder(name)
        .tags(tags)
        .description(description)
        .serviceLevelObjectives(
            LongStream.of(BOUNDS_MILLIS).mapToObj(Duration::ofMillis).toArray(Duration[]::new));
  }

  private record LockTimers(Timer acquired, Timer notAcquired, Timer holding)
      implements LockTimes.Recorder {
    @Override
    public void waited(long nanos, boolean isAcquired) {
      (isAcquired ? acquired : notAcquired).record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void held(long nanos) {
      holding.record(nanos, TimeUnit.NANOSECONDS);
    }
  }
}
