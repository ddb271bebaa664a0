package io.leasehold.raft.member;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.time.NanoClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the refusals of identity between this member and other processes, for the log and for
 * {@code doctor}. Only one that lasts is reported: members refuse each other briefly while they
 * change. Any thread.
 */
public final class Refusals {
  private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

  private static final int TRACKED_MAX = 64;
  private static final long LASTING_NANOS = 1_000_000_000;

  /** Refused calls are repeated sooner than this. */
  private static final long ENDED_NANOS = 2_000_000_000L;

  /**
   * A member that joins starts under the cluster ID that its own settings give, and refuses the
   * leader until it has learned the real one. It stops after 15 s if it cannot.
   */
  private static final long JOIN_NANOS = 20_000_000_000L;

  private record Refusal(String calls, String reason) {
    String line() {
      return calls + " are refused: " + reason;
    }
  }

  private record Period(long firstNanos, long lastNanos) {
    boolean hasLasted(long nanos) {
      return lastNanos - firstNanos >= nanos;
    }
  }

  private final NanoClock clock;
  private final Map<Refusal, Period> periods = new LinkedHashMap<>();

  public Refusals(NanoClock clock) {
    this.clock = clock;
  }

  /**
   * Records a refusal, and returns whether it was logged.
   *
   * @param calls names the direction and the other end, such as "calls to n3"
   */
  @CanIgnoreReturnValue
  synchronized boolean refused(String calls, String reason) {
    dropEnded();
    long now = clock.nanoTime();
    Refusal refusal = new Refusal(calls, reason);
    Period before = periods.getOrDefault(refusal, new Period(now, now));
    Period after = new Period(before.firstNanos(), now);
    if (periods.size() < TRACKED_MAX || periods.containsKey(refusal)) {
      periods.put(refusal, after);
    }
    long quietNanos = reason.contains("--initial-cluster") ? JOIN_NANOS : LASTING_NANOS;
    boolean isDue = after.hasLasted(quietNanos) && !before.hasLasted(quietNanos);
    if (isDue) {
      LOG.warn("{}", refusal.line());
    }
    return isDue;
  }

  synchronized void accepted(String calls) {
    periods.keySet().removeIf(refusal -> refusal.calls().equals(calls));
  }

  /** Returns one line for each refusal that has lasted, and goes on. */
  public synchronized List<String> current() {
    dropEnded();
    return periods.entrySet().stream()
        .filter(one -> one.getValue().hasLasted(LASTING_NANOS))
        .map(one -> one.getKey().line())
        .toList();
  }

  private void dropEnded() {
    long now = clock.nanoTime();
    periods.values().removeIf(period -> now - period.lastNanos() > ENDED_NANOS);
  }
}
