package io.leasehold.spring.boot;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.HeldWork;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.StringValueResolver;

/** Runs methods that are {@link Locked} under their locks. Any thread. */
final class LockedInterceptor implements MethodInterceptor {
  private static final Log LOG = LogFactory.getLog(Locked.class);

  /** Resolved when a method is called, since a post-processor is created before other beans. */
  private final ObjectProvider<LeaseLocks> locks;

  private final ObjectProvider<Fencing> fencing;
  private final StringValueResolver placeholders;
  private volatile boolean areJobsInterrupted;

  LockedInterceptor(
      ObjectProvider<LeaseLocks> locks,
      ObjectProvider<Fencing> fencing,
      StringValueResolver placeholders) {
    this.fencing = fencing;
    this.locks = locks;
    this.placeholders = placeholders;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Method method = methodOf(call);
    Locked locked =
        requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, Locked.class));
    String name = resolve(locked.value());
    String atMost = resolve(locked.atMost());
    if (isLazy(call.getMethod())) {
      throw new IllegalStateException(
          "@Locked does not support " + call.getMethod() + ": its work runs after it has returned");
    }
    LeaseLocks available = locks.getIfAvailable();
    if (available == null) {
      throw new IllegalStateException(
          "the lock " + name + " cannot be taken: leasehold.endpoints is not set");
    }
    AtomicReference<@Nullable Object> result = new AtomicReference<>();
    HeldWork<Boolean> work =
        hold -> {
          result.set(proceed(call));
          return true;
        };
    if (locked.fenced()) {
      work = fencing().around(work);
    }
    if (locked.once()) {
      work =
          once(
              name,
              new CronRuns(method, this::resolve).nameAt(InstantSource.system().instant()),
              work);
    }
    if (atMost.isBlank()) {
      boolean unused = available.run(name, work);
    } else {
      Duration wait = DurationStyle.detectAndParse(atMost);
      boolean hasRun = available.tryRun(name, wait, work);
      if (!hasRun && call.getMethod().getReturnType() != void.class) {
        throw new LockBusyException(name, wait);
      }
    }
    return result.get();
  }

  /** Refuses a method whose attributes cannot be honoured, when its bean is created. */
  void check(Method method) {
    Locked locked = AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
    if (locked != null && locked.once()) {
      var unused = new CronRuns(method, this::resolve);
    }
  }

  private Fencing fencing() {
    return fencing.getIfAvailable(
        () -> {
          throw new IllegalStateException("@Locked(fenced = true) needs spring-jdbc");
        });
  }

  /** Notes that the scheduler interrupts its jobs, so that one that returns may be unfinished. */
  void jobsAreInterrupted() {
    areJobsInterrupted = true;
  }

  private HeldWork<Boolean> once(String lock, String run, HeldWork<Boolean> work) {
    HeldWork<Boolean> undisturbed =
        hold -> {
          Boolean result = work.run(hold);
          if (areJobsInterrupted) {
            throw new LeaseLostException(
                "the shutdown interrupted run " + run + ", so it is not recorded",
                LossReason.CLOSED);
          }
          return result;
        };
    return hold -> {
      hold.runOnce(run, undisturbed)
          .ifPresent(earlier -> LOG.info(lock + " is skipped: " + earlier));
      return true;
    };
  }

  /** Returns whether a method is reactive, or a suspending function of Kotlin. */
  private static boolean isLazy(Method method) {
    return KotlinDetector.isSuspendingFunction(method) || isPublisher(method.getReturnType());
  }

  /** Compares names, since the library may be missing. */
  private static boolean isPublisher(@Nullable Class<?> type) {
    return type != null
        && (type.getName().equals("org.reactivestreams.Publisher")
            || isPublisher(type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(LockedInterceptor::isPublisher));
  }

  /** Finds the bean's own method, even if it was called through an interface. */
  private static Method methodOf(MethodInvocation call) {
    Object bean = call.getThis();
    return AopUtils.getMostSpecificMethod(
        call.getMethod(), bean == null ? null : AopUtils.getTargetClass(bean));
  }

  private String resolve(String text) {
    return requireNonNull(placeholders.resolveStringValue(text));
  }

  private static @Nullable Object proceed(MethodInvocation call) throws Exception {
    try {
      return call.proceed();
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new UndeclaredThrowableException(e);
    }
  }
}
