package io.leasehold.client;

import io.leasehold.client.internal.time.SystemTimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers which run names this process has got from a schedule, since the form of a name does not
 * tell. A name that is forgotten counts as the user's own, and its record is kept for ever. Any
 * thread.
 */
final class ScheduledNames {
  /** The same in all clients. */
  private static final int NAMES_MAX = 256;

  /**
   * A name for a time further from now is that of a backfill, which can be repeated at any time.
   */
  private static final Duration PRESENT = Duration.ofMinutes(1);

  /** The oldest first. */
  private static final Map<String, Origin> NAMES = new LinkedHashMap<>();

  /** Holds the job that a run belongs to, and its scheduled time. */
  record Origin(String job, long epochSecond) {}

  private ScheduledNames() {}

  /** Notes the name of a periodic job's run that starts at some time, and returns it. */
  static String note(String name, Duration period, Instant scheduled, Instant start) {
    boolean isPresent =
        Duration.between(start, new SystemTimeOfDay().now()).abs().compareTo(PRESENT) <= 0;
    return isPresent ? note(name, period.toSeconds() + "s", scheduled) : name;
  }

  static synchronized String note(String name, String job, Instant scheduled) {
    NAMES.remove(name);
    NAMES.put(name, new Origin(job, scheduled.getEpochSecond()));
    if (NAMES.size() > NAMES_MAX) {
      NAMES.remove(NAMES.keySet().iterator().next());
    }
    return name;
  }

  static synchronized Optional<Origin> originOf(String name) {
    return Optional.ofNullable(NAMES.get(name));
  }
}
