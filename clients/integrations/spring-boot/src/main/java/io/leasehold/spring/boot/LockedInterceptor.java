package io.leasehold.spring.boot;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.HeldWork;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.StringValueResolver;

/** Runs methods that are {@link Locked} under their locks. Any thread. */
final class LockedInterceptor implements MethodInterceptor {
  /** Resolved when a method is called, since a post-processor is created before other beans. */
  private final ObjectProvider<LeaseLocks> locks;

  private final StringValueResolver placeholders;

  LockedInterceptor(ObjectProvider<LeaseLocks> locks, StringValueResolver placeholders) {
    this.locks = locks;
    this.placeholders = placeholders;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Locked locked = requireNonNull(annotationOf(call));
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

  /** Finds the annotation of the bean's own method, even if it was called through an interface. */
  private static @Nullable Locked annotationOf(MethodInvocation call) {
    Object bean = call.getThis();
    Method method =
        AopUtils.getMostSpecificMethod(
            call.getMethod(), bean == null ? null : AopUtils.getTargetClass(bean));
    return AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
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
