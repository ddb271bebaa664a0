package io.leasehold.client;

import io.leasehold.client.internal.time.SystemTimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers which run names this process has got from a schedule, since the form of a name does not
 * tell. Two schedules can give equal names, so only the very string that a schedule has returned
 * counts. Any other name is the user's own, and its record is kept for ever. Any thread.
 */
final class ScheduledNames {
  /** The same in all clients. */
  private static final int NAMES_MAX = 256;

  private static final Duration PRESENT = Duration.ofMinutes(1);

  /** By job and name, the oldest first. */
  private static final Map<List<String>, Origin> ORIGINS = new LinkedHashMap<>();

  /**
   * Holds the job that a run belongs to, and its scheduled time.
   *
   * @param isBackfill whether the name is for a time far from now, and so can return at any time
   */
  record Origin(String name, String job, long epochSecond, boolean isBackfill) {}

  private ScheduledNames() {}

  /** Notes the name of a periodic job's run that starts at some time, and returns it. */
  static String note(String name, Duration period, Instant scheduled, Instant start) {
    boolean isBackfill =
        Duration.between(start, new SystemTimeOfDay().now()).abs().compareTo(PRESENT) > 0;
    return note(name, period.toSeconds() + "s", scheduled, isBackfill);
  }

  static synchronized String note(String name, String job, Instant scheduled, boolean isBackfill) {
    List<String> key = List.of(job, name);
    Origin former = ORIGINS.remove(key);
    String shared = former == null ? name : former.name();
    ORIGINS.put(key, new Origin(shared, job, scheduled.getEpochSecond(), isBackfill));
    if (ORIGINS.size() > NAMES_MAX) {
      ORIGINS.remove(ORIGINS.keySet().iterator().next());
    }
    return shared;
  }

  @SuppressWarnings("ReferenceEquality")
  static synchronized Optional<Origin> originOf(String name) {
    return ORIGINS.values().stream().filter(origin -> origin.name() == name).findFirst();
  }
}
