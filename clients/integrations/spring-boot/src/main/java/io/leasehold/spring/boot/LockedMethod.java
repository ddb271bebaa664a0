package io.leasehold.spring.boot;

import io.leasehold.client.LockOptions;
import io.leasehold.client.NamedRun;
import io.leasehold.client.RunSchedule;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;

/** Reads the attributes of a {@link Locked} method, and resolves their placeholders. Immutable. */
final class LockedMethod {
  private static final String LONGEST_FIRE_TIME = "2000-01-01T00:00:01Z";

  /** Spring MVC runs these after the method has returned. */
  private static final Set<String> DEFERRED_RESULTS =
      Set.of(
          Callable.class.getName(),
          "org.springframework.web.context.request.async.DeferredResult",
          "org.springframework.web.context.request.async.WebAsyncTask",
          "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

  private final Method method;
  private final Locked locked;
  private final UnaryOperator<String> placeholders;
  private final List<LockName> names;
  private final boolean isScheduled;

  /**
   * @throws IllegalStateException if the method cannot be locked, or its attributes are invalid
   */
  LockedMethod(Method method, UnaryOperator<String> placeholders) {
    this.method = method;
    this.locked =
        Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, Locked.class));
    this.placeholders = placeholders;
    this.names =
        Stream.of(locked.value())
            .map(name -> new LockName(placeholders.apply(name), method))
            .toList();
    Set<Scheduled> schedules =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    this.isScheduled = !schedules.isEmpty();
    checkMethod();
    checkAttributes();
    checkRepetition(schedules);
  }

  private void checkMethod() {
    require(
        (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC)) == 0,
        "a method that is not private, final or static, since Spring's proxy cannot intercept those");
    require(
        !isLazy(),
        "a method that is not reactive, suspending or deferred, since its work would run after the release."
            + " Return a CompletableFuture, or use LeaseClient.withLockAsync");
    if (CompletionStage.class.isAssignableFrom(method.getReturnType())
        && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
        && !AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class)) {
      requireUnfenced();
    }
  }

  /** Refuses {@code fenced} for a method whose work goes on in a stage. */
  void requireUnfenced() {
    require(
        !isFenced(),
        "a synchronous or @Async method for fenced, which covers only the method's own thread."
            + " Remove fenced, and pass the hold to FencedTransactions in the future's work");
  }

  private boolean isLazy() {
    Class<?> type = method.getReturnType();
    return KotlinDetector.isSuspendingFunction(method)
        || DEFERRED_RESULTS.contains(type.getName())
        || Flow.Publisher.class.isAssignableFrom(type)
        || (!CompletionStage.class.isAssignableFrom(type)
            && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
  }

  /** Refuses a method that the proxy of a bean, which is in the bean's package, cannot override. */
  void checkVisibleIn(Class<?> beanClass) {
    require(
        (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
            || method.getDeclaringClass().getPackageName().equals(beanClass.getPackageName()),
        "a public or protected method, since "
            + beanClass.getName()
            + " inherits it from another package");
  }

  /** Refuses attributes that are invalid, contradict each other, or would have no effect. */
  private void checkAttributes() {
    require(!names.isEmpty(), "the name of a lock");
    require(locked.guardsDatabase() || !isFenced(), "guardsDatabase = true for fenced");
    require(
        !locked.skipIfBusy() || (isVoid() && !(locked.maxWait() + locked.atMost()).isEmpty()),
        "a void method and a maxWait for skipIfBusy");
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

  /** Refuses a cron job that does not say whether all instances are to run it. */
  private void checkRepetition(Set<Scheduled> schedules) {
    boolean hasCron =
        schedules.stream()
            .map(schedule -> placeholders.apply(schedule.cron()))
            .anyMatch(cron -> !cron.isBlank() && !cron.equals(Scheduled.CRON_DISABLED));
    require(
        !hasCron || isOnce() || locked.everyInstance(),
        "once = true for a cron schedule, since a lock alone lets each instance run the job in turn."
            + " If that is intended, set everyInstance = true");
    require(
        !locked.everyInstance() || (isScheduled && !isOnce()),
        "@Scheduled for everyInstance = true, which cannot be combined with once = true");
  }

  private void require(boolean isMet, String need) {
    if (!isMet) {
      throw new IllegalStateException("@Locked needs " + need + ": " + method);
    }
  }

  Method reflected() {
    return method;
  }

  /** Returns the names of a call's locks. The runs of a job are recorded under the first. */
  List<String> locks(@Nullable Object[] arguments) {
    return names.stream().map(name -> name.of(arguments)).toList();
  }

  String firstTemplate() {
    return names.get(0).template();
  }

  LockOptions options() {
    return maxWait().map(optionsWithoutLimit()::maxWait).orElseGet(this::optionsWithoutLimit);
  }

  LockOptions optionsWithoutLimit() {
    return LockOptions.defaults().guardsDatabase(locked.guardsDatabase());
  }

  boolean guardsDatabase() {
    return locked.guardsDatabase();
  }

  boolean skipsIfBusy() {
    return locked.skipIfBusy() || (isScheduled && isVoid());
  }

  private boolean isVoid() {
    return method.getReturnType() == void.class;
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
    return RunSchedule.runNameOf(job(), schedule().fireTimeAt(now));
  }

  private Optional<Duration> duration(String attribute) {
    String text = placeholders.apply(attribute);
    return text.isBlank() ? Optional.empty() : Optional.of(DurationStyle.detectAndParse(text));
  }
}
