package io.leasehold.spring.boot;

import io.leasehold.client.Holds;
import io.leasehold.client.HoldsCall;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Runs methods that are {@link Locked} under their locks. Any thread. */
final class LockedInterceptor implements MethodInterceptor {
  private static final Log LOG = LogFactory.getLog(Locked.class);

  /** Resolved when a method is called, since a post-processor is created before other beans. */
  private final ObjectProvider<LeaseLocks> locks;

  private final SingletonSupplier<MethodTransactions> transactions;
  private final Function<Method, LockedMethod> methods;
  private final Shutdown shutdown;

  LockedInterceptor(
      ObjectProvider<LeaseLocks> locks,
      ObjectProvider<MethodTransactions> transactions,
      Function<Method, LockedMethod> methods,
      Shutdown shutdown) {
    this.locks = locks;
    this.transactions =
        SingletonSupplier.of(() -> transactions.getIfAvailable(() -> MethodTransactions.NONE));
    this.methods = methods;
    this.shutdown = shutdown;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    LockedMethod method = methods.apply(methodOf(call));
    List<String> names = method.locks(call.getArguments());
    String label = String.join(", ", names);
    LeaseLocks available = locks.getIfAvailable();
    if (available == null) {
      throw new IllegalStateException(
          "the lock " + label + " cannot be taken: leasehold.endpoints is not set");
    }
    AtomicReference<@Nullable Object> result = new AtomicReference<>();
    Function<TransactionOutcomes, HoldsCall<Object, Exception>> body =
        outcomes -> {
          HoldsCall<Object, Exception> work = holds -> run(call, method, holds, result);
          return method.isFenced() ? transactions.obtain().fence(work, method, outcomes) : work;
        };
    Callable<Boolean> attempt =
        method.isOnce()
            ? new JobRun(available, shutdown, method, names, body)::perform
            : () ->
                available.tryWithLocks(
                    names, method.options(), body.apply(new TransactionOutcomes()));
    boolean hasRun =
        names.stream().allMatch(available::isHeldHere)
            ? attempt.call()
            : transactions.obtain().aroundNewLock(method, call.getArguments(), attempt);
    if (!hasRun) {
      if (!method.skipsIfBusy()) {
        throw new LockBusyException(label, method.maxWait().orElseThrow());
      }
      LOG.info(
          ClassUtils.getQualifiedMethodName(method.reflected())
              + " is skipped: the lock "
              + label
              + " is busy");
    }
    return result.get();
  }

  /** Runs the method, and returns what the client must check for unfinished work. */
  private static Object run(
      MethodInvocation call,
      LockedMethod method,
      Holds holds,
      AtomicReference<@Nullable Object> result)
      throws Exception {
    Object returned = proceed(call);
    if (returned instanceof CompletionStage<?> stage && !stage.toCompletableFuture().isDone()) {
      CompletableFuture<?> kept = holds.keepUntil(stage);
      method.requireUnfenced();
      result.set(call.getMethod().getReturnType().isInstance(kept) ? kept : stage);
      return true;
    }
    result.set(returned);
    return Objects.requireNonNullElse(returned, true);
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
