package io.leasehold.client;

import io.leasehold.client.internal.time.SystemTimeOfDay;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names each run of a job by its scheduled time, however late in its period the run starts. Pass
 * the name to {@link Hold#once}. Immutable.
 *
 * <pre>{@code
 * String run = RunSchedule.every("day").from("23:30").zone(ZoneId.of("Europe/Berlin")).runName();
 * }</pre>
 *
 * <p>If daylight saving time skips from 02:00 to 03:00, a run at 02:30 counts as scheduled for
 * 03:00. If 02:30 occurs twice, the first occurrence counts. Periods that divide an hour, such as
 * 15 minutes, are not affected.
 */
public final class RunSchedule {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration WEEK = Duration.ofDays(7);

  /** A timer may fire this early, but by no more than a tenth of the period. */
  private static final Duration EARLY_MAX = Duration.ofSeconds(5);

  private static final LocalDateTime A_MONDAY = LocalDateTime.parse("1970-01-05T00:00");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("minute", ChronoUnit.MINUTES, "hour", ChronoUnit.HOURS, "day", ChronoUnit.DAYS);
  private static final Pattern PERIOD =
      Pattern.compile("(?=.)(\\d{1,5}h)?(\\d{1,5}m)?(\\d{1,5}s)?");
  private static final Pattern FROM =
      Pattern.compile("(?:([A-Z]+)\\s+)?((?:[01]?\\d|2[0-3])(?::[0-5]\\d){1,2})");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("H:mm[:ss]", Locale.ROOT);

  private final Duration period;

  /** One of the scheduled local times. */
  private final LocalDateTime origin;

  private final ZoneId zone;

  /** Set if the names are those of {@link #plainNameAt}. */
  private final @Nullable ChronoUnit plainUnit;

  private RunSchedule(
      Duration period, LocalDateTime origin, ZoneId zone, @Nullable ChronoUnit plainUnit) {
    this.period = period;
    this.origin = origin;
    this.zone = zone;
    this.plainUnit = plainUnit;
  }

  /**
   * Returns a schedule with the given period. By default, periods count from midnight in the
   * system's time zone, and weeks start on Monday. Unless you call {@link #from} or {@link
   * #zone(ZoneId)}, a daily run is named by its local date, and hours count in UTC.
   *
   * @param period {@code minute}, {@code hour}, {@code day}, {@code week}, or a time that divides a
   *     day, such as {@code 15m} or {@code 6h}
   * @throws IllegalArgumentException for any other period
   */
  public static RunSchedule every(String period) {
    String text = period.strip().toLowerCase(Locale.ROOT);
    ChronoUnit unit = UNITS.get(text);
    return new RunSchedule(
        unit == null ? parsePeriod(text) : unit.getDuration(),
        A_MONDAY,
        ZoneId.systemDefault(),
        unit);
  }

  private static Duration parsePeriod(String text) {
    if (text.equals("week")) {
      return WEEK;
    }
    Duration period = PERIOD.matcher(text).matches() ? Duration.parse("PT" + text) : Duration.ZERO;
    if (period.isZero() || !divides(period, DAY)) {
      throw new IllegalArgumentException(
          "the period must be minute, hour, day, week, or a time that divides a day, such as 15m or 6h: \""
              + text
              + "\"");
    }
    return period;
  }

  private static boolean divides(Duration part, Duration whole) {
    return whole.toSeconds() % part.toSeconds() == 0;
  }

  /**
   * Returns a copy whose periods start at the given local time, such as {@code 23:30}, or {@code
   * Mon 03:00} for a weekly job.
   *
   * @throws IllegalArgumentException for any other text
   */
  public RunSchedule from(String time) {
    Matcher parts = FROM.matcher(time.strip().toUpperCase(Locale.ROOT));
    boolean isWeekly = period.equals(WEEK);
    if (parts.matches() && isWeekly == (parts.group(1) != null)) {
      String named = isWeekly ? parts.group(1) : "MON";
      for (DayOfWeek day : DayOfWeek.values()) {
        if (named.equals(day.name()) || named.equals(day.name().substring(0, 3))) {
          return new RunSchedule(
              period, A_MONDAY.with(day).with(LocalTime.parse(parts.group(2), TIME)), zone, null);
        }
      }
    }
    String example = isWeekly ? "a day and a time, such as Mon 03:00" : "a time, such as 23:30";
    throw new IllegalArgumentException("this period begins at " + example + ": \"" + time + "\"");
  }

  /** Returns this schedule in another time zone. All hosts of a job must use the same one. */
  public RunSchedule zone(ZoneId other) {
    return new RunSchedule(period, origin, other, null);
  }

  /** Returns the usual time between two runs. */
  public Duration period() {
    return period;
  }

  /** Returns the name of the current run. Call it before you wait for the lock. */
  public String runName() {
    return runNameAt(new SystemTimeOfDay().now());
  }

  /**
   * Returns the name of a run that starts at the given time: the latest scheduled time, in UTC. A
   * timer may fire up to 5 seconds early, but by no more than 10 % of the period.
   */
  public String runNameAt(Instant time) {
    if (plainUnit != null) {
      return plainNameAt(plainUnit, time);
    }
    Duration early = Collections.min(List.of(EARLY_MAX, period.dividedBy(10)));
    Instant scheduled = latestUpTo(time.plus(early).truncatedTo(ChronoUnit.SECONDS));
    return ScheduledNames.note(
        scheduled.atZone(ZoneOffset.UTC).toString(), period, scheduled, time);
  }

  /**
   * Returns the name of a job's current run, such as {@code 2027-01-01T03:00Z wages}, for a
   * scheduler that knows the run's scheduled time. The job's old runs are pruned like those of a
   * schedule.
   */
  public static String runNameOf(String job, Instant scheduled) {
    return ScheduledNames.note(scheduled.atZone(ZoneOffset.UTC) + " " + job, job, scheduled, false);
  }

  /** Names the minute, hour or local day that contains a time, or begins within 5 seconds. */
  private String plainNameAt(ChronoUnit unit, Instant time) {
    boolean isDaily = unit == ChronoUnit.DAYS;
    ZonedDateTime scheduled =
        time.plus(EARLY_MAX).atZone(isDaily ? zone : ZoneOffset.UTC).truncatedTo(unit);
    String name = isDaily ? scheduled.toLocalDate().toString() : scheduled.toString();
    return ScheduledNames.note(name, period, scheduled.toInstant(), time);
  }

  private Instant latestUpTo(Instant time) {
    LocalDateTime local = LocalDateTime.ofInstant(time, zone);
    long lateSeconds = Math.floorMod(ChronoUnit.SECONDS.between(origin, local), period.toSeconds());
    if (divides(period, HOUR)) {
      return time.minusSeconds(lateSeconds);
    }
    LocalDateTime scheduled = local.minusSeconds(lateSeconds);
    // While an hour repeats, later local times have had their first occurrence.
    while (!instantOf(scheduled.plus(period)).isAfter(time)) {
      scheduled = scheduled.plus(period);
    }
    return instantOf(scheduled);
  }

  private Instant instantOf(LocalDateTime local) {
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    return change != null && change.isGap() ? change.getInstant() : local.atZone(zone).toInstant();
  }
}
