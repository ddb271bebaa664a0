package io.leasehold.spring.boot;

import io.leasehold.client.NamedRun;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Reads the attributes of a {@link Locked} method, and resolves their placeholders. Immutable. */
final class LockedMethod {
  private static final String LONGEST_FIRE_TIME = "2000-01-01T00:00:01Z";

  private final Method method;
  private final Locked locked;
  private final UnaryOperator<String> placeholders;

  LockedMethod(Method method, UnaryOperator<String> placeholders) {
    this.method = method;
    this.locked =
        Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, Locked.class));
    this.placeholders = placeholders;
  }

  /** Refuses attributes that are invalid, contradict each other, or would have no effect. */
  void check() {
    if (!locked.maxWait().isEmpty()) {
      require(locked.atMost().isEmpty(), "either maxWait or atMost, which mean the same");
      require(maxWait().filter(Duration::isNegative).isEmpty(), "a maxWait of 0 or more");
    }
    require(
        isFenced() || (locked.maxIdle().isEmpty() && locked.transactionManager().isEmpty()),
        "fenced = true for maxIdle and transactionManager");
    require(
        maxIdle().filter(idle -> idle.isNegative() || idle.isZero()).isEmpty(),
        "a maxIdle above 0");
    if (!locked.job().isEmpty()) {
      require(isOnce(), "once = true for job");
      NamedRun.checkName(LONGEST_FIRE_TIME + " " + job());
    }
  }

  private void require(boolean isMet, String need) {
    if (!isMet) {
      throw new IllegalStateException("@Locked needs " + need + ": " + method);
    }
  }

  Method reflected() {
    return method;
  }

  String lock() {
    return placeholders.apply(locked.value());
  }

  Optional<Duration> maxWait() {
    return duration(locked.maxWait().isEmpty() ? locked.atMost() : locked.maxWait());
  }

  boolean isFenced() {
    return locked.fenced();
  }

  Optional<Duration> maxIdle() {
    return duration(locked.maxIdle());
  }

  String transactionManager() {
    return placeholders.apply(locked.transactionManager());
  }

  boolean isOnce() {
    return locked.once();
  }

  CronRuns schedule() {
    return new CronRuns(method, placeholders);
  }

  String job() {
    String job = placeholders.apply(locked.job());
    return job.isBlank()
        ? method.getDeclaringClass().getSimpleName() + "." + method.getName()
        : job;
  }

  /** Includes the job, since several jobs may share a lock. */
  String runNameAt(Instant now) {
    return schedule().fireTimeAt(now) + " " + job();
  }

  private Optional<Duration> duration(String attribute) {
    String text = placeholders.apply(attribute);
    return text.isBlank() ? Optional.empty() : Optional.of(DurationStyle.detectAndParse(text));
  }
}
