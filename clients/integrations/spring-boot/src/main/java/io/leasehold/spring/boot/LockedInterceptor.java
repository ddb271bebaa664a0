package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.KotlinDetector;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Runs methods that are {@link Locked} under their locks. Any thread. */
final class LockedInterceptor implements MethodInterceptor {
  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          LockedInterceptor.class.getClassLoader());

  /** Resolved when a method is called, since a post-processor is created before other beans. */
  private final ObjectProvider<LeaseLocks> locks;

  private final ObjectProvider<Fencing> fencing;
  private final UnaryOperator<String> placeholders;
  private final Shutdown shutdown;
  private final Set<Method> warned = ConcurrentHashMap.newKeySet();

  LockedInterceptor(
      ObjectProvider<LeaseLocks> locks,
      ObjectProvider<Fencing> fencing,
      UnaryOperator<String> placeholders,
      Shutdown shutdown) {
    this.fencing = fencing;
    this.locks = locks;
    this.placeholders = placeholders;
    this.shutdown = shutdown;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    LockedMethod method = new LockedMethod(methodOf(call), placeholders);
    String name = method.lock();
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
    if (!available.isHeldHere(name)) {
      checkEnclosingTransaction(method);
    }
    if (method.isOnce()) {
      new JobRun(available, shutdown, method, outcomes -> withFence(method, work, outcomes))
          .perform();
      return null;
    }
    Optional<Duration> maxWait = method.maxWait();
    boolean hasRun =
        available.runWithin(name, maxWait, withFence(method, work, new TransactionOutcomes()));
    if (!hasRun && call.getMethod().getReturnType() != void.class) {
      throw new LockBusyException(name, maxWait.orElseThrow());
    }
    return result.get();
  }

  private void checkEnclosingTransaction(LockedMethod method) {
    if (method.isFenced()) {
      fencing().requireNoTransaction();
    } else if (HAS_TRANSACTIONS
        && TransactionSynchronizationManager.isActualTransactionActive()
        && warned.add(method.reflected())) {
      LogFactory.getLog(Locked.class)
          .warn(
              ClassUtils.getQualifiedMethodName(method.reflected())
                  + " is called inside a transaction, so the lock "
                  + method.lock()
                  + " is released before the commit, and updates can be lost;"
                  + " move @Locked to the method that begins the transaction");
    }
  }

  private HeldWork<Boolean> withFence(
      LockedMethod method, HeldWork<Boolean> work, TransactionOutcomes outcomes) {
    return method.isFenced() ? fencing().around(work, method, outcomes) : work;
  }

  private Fencing fencing() {
    return fencing.getIfAvailable(
        () -> {
          throw new IllegalStateException("@Locked(fenced = true) needs spring-jdbc");
        });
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

  private static @Nullable Object proceed(MethodInvocation call) throws Exception {
    try {
      // A used invocation would skip the inner advice, so a retry would have no transaction.
      return ((ProxyMethodInvocation) call).invocableClone().proceed();
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new UndeclaredThrowableException(e);
    }
  }
}
