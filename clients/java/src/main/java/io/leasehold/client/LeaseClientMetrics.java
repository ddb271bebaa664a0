package io.leasehold.client;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Exports a client's {@link ClientStatistics} to Micrometer, an optional dependency: {@code new
 * LeaseClientMetrics(client).bindTo(registry)}.
 *
 * <p>The tag {@code client} is the client's name, or {@code client} if it has none; with a number
 * appended if the registry has a client of that name already.
 */
public final class LeaseClientMetrics implements MeterBinder {
  private static final String LEASES = "lease.client.leases";
  private static final String CLIENT = "client";

  private final LeaseClient client;

  /** Shows the figures of a client. */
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
    for (LossReason reason : LossReason.values()) {
      FunctionCounter.builder(
              "lease.client.leases.lost",
              client,
              c -> c.statistics().leasesLost().getOrDefault(reason, 0L))
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .tags(tags)
          .description("Leases that were lost")
          .register(registry);
    }
  }
}
