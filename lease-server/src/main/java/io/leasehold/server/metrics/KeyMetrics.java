package io.leasehold.server.metrics;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.time.NanoClock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts and times KV requests, and counts the puts and deletes that this member applies. No metric
 * carries a key. Any thread.
 */
public final class KeyMetrics implements KeyListener {

  /** The calls of the KV service. */
  public enum Call {
    RANGE,
    PUT,
    DELETE_RANGE,
    TXN,
    COMPACT;

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How a call ended. */
  public enum Result {
    ANSWERED,
    /** Rejected because of the request, the key space or an alarm. */
    REFUSED,
    /** Failed because of a missing leader, a timeout or overload. */
    FAILED;

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Map<Call, Map<Result, Counter>> requests = new EnumMap<>(Call.class);
  private final Map<Call, Timer> durations = new EnumMap<>(Call.class);
  private final Counter putEvents;
  private final Counter deleteEvents;
  private final NanoClock clock;

  public KeyMetrics(MeterRegistry registry, NanoClock clock) {
    this.clock = clock;
    for (Call call : Call.values()) {
      Map<Result, Counter> byResult = new EnumMap<>(Result.class);
      for (Result result : Result.values()) {
        byResult.put(
            result,
            Counter.builder("leasehold.key.requests")
                .tag("rpc", call.label())
                .tag("result", result.label())
                .description("Key requests answered by this member, by result.")
                .register(registry));
      }
      requests.put(call, byResult);
      durations.put(
          call,
          Timer.builder("leasehold.key.request.duration")
              .tag("rpc", call.label())
              .description("Latency of key-value requests.")
              .serviceLevelObjectives(ServerMetrics.ANSWER_BUCKETS)
              .register(registry));
    }
    this.putEvents = events(registry, "put");
    this.deleteEvents = events(registry, "delete");
  }

  private static Counter events(MeterRegistry registry, String type) {
    return Counter.builder("leasehold.key.events")
        .tag("type", type)
        .description(
            "Key writes and deletes that this member applied. Excludes the keys that are"
                + " deleted when a lease with many keys ends.")
        .register(registry);
  }

  /** Returns the start time of a request that arrives now. */
  public long nanoTime() {
    return clock.nanoTime();
  }

  /** Records the result and latency of a request. */
  public void answered(Call call, Result result, long startNanos) {
    Counter counter = requests.getOrDefault(call, Map.of()).get(result);
    if (counter != null) {
      counter.increment();
    }
    Timer timer = durations.get(call);
    if (timer != null) {
      timer.record(clock.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    int puts = 0;
    for (KeyEvent event : events) {
      if (event instanceof KeyEvent.Put) {
        puts++;
      }
    }
    putEvents.increment(puts);
    deleteEvents.increment(events.size() - puts);
  }

  @Override
  public void deletedAttached(long revision, long leaseId) {
    // The count is not known yet: the state's statistic of cleaned-up keys reports it.
  }

  @Override
  public void compacted(long revision) {
    // Reported by the compacted revision gauge.
  }
}
