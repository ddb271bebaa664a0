package io.leasehold.server.auth;

import io.leasehold.core.auth.DenialReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts, in auth dry-run mode, the users and addresses whose requests would be refused if
 * permissions were enforced. Any thread.
 */
public final class DryRunDenialLog {
  private static final Logger LOG = LoggerFactory.getLogger(DryRunDenialLog.class);

  /** Maximum users and addresses tracked separately; the rest share one count. */
  private static final int ORIGINS_MAX = 1_000;

  private static final String METRIC = "leasehold.auth.would.refuse";

  private record Origin(String user, String host) {}

  /** Represents all users and addresses that are not tracked separately. */
  private static final Origin OTHERS = new Origin("", "others");

  private record Kind(Origin origin, String request) {}

  private final MeterRegistry registry;
  private final ConcurrentHashMap<Origin, Counter> counters = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Kind, Boolean> logged = new ConcurrentHashMap<>();

  public DryRunDenialLog(MeterRegistry registry) {
    this.registry = registry;
    counters.put(OTHERS, counter(OTHERS));
  }

  void wouldRefuse(Caller caller, String request, DenialReason why) {
    Origin origin = new Origin(caller.user(), LoginAttemptLimiter.host(caller.address()));
    boolean isKnown = counters.containsKey(origin);
    Origin counted = isKnown || counters.size() < ORIGINS_MAX ? origin : OTHERS;
    counters.computeIfAbsent(counted, this::counter).increment();
    if (logged.size() < ORIGINS_MAX
        && logged.putIfAbsent(new Kind(origin, request), true) == null) {
      LOG.warn(
          "{} of {} from {} would be refused: {}",
          request,
          caller.user().isEmpty() ? "a client without a user" : "user " + caller.user(),
          origin.host(),
          why == DenialReason.NO_USER ? "it has not logged in" : "it lacks the permission");
    }
  }

  private Counter counter(Origin origin) {
    return Counter.builder(METRIC)
        .tag("user", origin.user())
        .tag("address", origin.host())
        .description("Requests that were allowed but would be denied if permissions were enforced.")
        .register(registry);
  }
}
