package io.leasehold.server.metrics;

import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EntryEvents.EndedLeases;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Counts, by cause, the leases that end and the leased keys that are deleted or overwritten, as
 * this member applies log entries. Apply thread.
 */
public final class LeaseEndMetrics implements Consumer<EntryEvents> {
  private final Counter expired;
  private final Counter revoked;
  private final Counter deleted;
  private final Counter overwritten;
  private final Counter restored;

  public LeaseEndMetrics(MeterRegistry registry) {
    this.expired = counter(registry, EndCause.EXPIRED);
    this.revoked = counter(registry, EndCause.REVOKED);
    this.deleted = counter(registry, EndCause.DELETED);
    this.overwritten = counter(registry, EndCause.OVERWRITTEN);
    this.restored = counter(registry, EndCause.RESTORED);
  }

  private static Counter counter(MeterRegistry registry, EndCause reason) {
    return Counter.builder("leasehold.ends")
        .tag("reason", reason.name().toLowerCase(Locale.ROOT))
        .description("Leases that ended, and keys removed from live leases.")
        .register(registry);
  }

  @Override
  public void accept(EntryEvents events) {
    for (EndedLeases ended : events.ended()) {
      (ended.cause() == EndCause.EXPIRED ? expired : revoked).increment(ended.leases().size());
    }
    if (events.isRestore()) {
      restored.increment();
    }
    if (events.keysDeleted() > 0) {
      deleted.increment(events.keysDeleted());
    }
    if (events.keysOverwritten() > 0) {
      overwritten.increment(events.keysOverwritten());
    }
  }
}
