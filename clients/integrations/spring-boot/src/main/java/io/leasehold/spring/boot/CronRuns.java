package io.leasehold.spring.boot;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** Finds the latest fire time of a method's {@code @Scheduled} crons. Immutable. */
final class CronRuns {
  /** A timer may fire this early, but by no more than a tenth of the period. */
  private static final Duration EARLY_MAX = Duration.ofSeconds(5);

  /** Covers a cron for a Monday on 29 February. */
  private static final Duration PERIOD_MAX = Duration.ofDays(100 * 365);

  private record Cron(CronExpression expression, ZoneId zone) {}

  private final List<Cron> crons = new ArrayList<>();
  private final Method method;

  /**
   * @throws IllegalStateException if the method has another schedule, or none
   */
  CronRuns(Method method, UnaryOperator<String> placeholders) {
    this.method = method;
    Set<Scheduled> schedules =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    if (schedules.isEmpty() || method.getReturnType() != void.class) {
      throw refusal();
    }
    for (Scheduled schedule : schedules) {
      String cron = placeholders.apply(schedule.cron());
      String zone = placeholders.apply(schedule.zone());
      if (cron.isBlank()) {
        throw refusal();
      } else if (!cron.equals(Scheduled.CRON_DISABLED)) {
        crons.add(
            new Cron(
                CronExpression.parse(cron),
                zone.isBlank()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
      }
    }
  }

  private IllegalStateException refusal() {
    return new IllegalStateException(
        "@Locked(once = true) needs a void method with @Scheduled(cron = ...), whose fire times are the same on all instances: "
            + method);
  }

  boolean isEnabled() {
    return !crons.isEmpty();
  }

  Instant fireTimeAt(Instant now) {
    return crons.stream()
        .flatMap(cron -> latest(cron.expression(), now.atZone(cron.zone())).stream())
        .map(ZonedDateTime::toInstant)
        .max(Comparator.naturalOrder())
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "@Locked(once = true) cannot name the run, since the schedule is disabled or has never fired: "
                        + method));
  }

  private static Optional<ZonedDateTime> latest(CronExpression cron, ZonedDateTime now) {
    // A cron expression only looks ahead.
    for (Duration back = Duration.ofSeconds(1);
        back.compareTo(PERIOD_MAX) < 0;
        back = back.multipliedBy(2)) {
      ZonedDateTime last = null;
      ZonedDateTime next = cron.next(now.minus(back));
      for (; next != null && !next.isAfter(now); next = cron.next(next)) {
        last = next;
      }
      if (last != null) {
        return Optional.of(next != null && isEarlyFor(last, now, next) ? next : last);
      }
    }
    return Optional.empty();
  }

  private static boolean isEarlyFor(ZonedDateTime last, ZonedDateTime now, ZonedDateTime next) {
    Duration early = Duration.between(now, next);
    return early.compareTo(EARLY_MAX) <= 0
        && early.multipliedBy(10).compareTo(Duration.between(last, next)) <= 0;
  }
}
