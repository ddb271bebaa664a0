package io.leasehold.spring.boot;

import io.leasehold.client.HoldsCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Connects {@link Locked} methods to the application's transaction managers. Any thread. */
final class ManagedTransactions implements MethodTransactions, BeanPostProcessor, PriorityOrdered {
  private final BeanFactory beans;
  private final List<AbstractPlatformTransactionManager> managers = new CopyOnWriteArrayList<>();
  private final TransactionAttributeSource annotations =
      new AnnotationTransactionAttributeSource(false);

  ManagedTransactions(BeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof AbstractPlatformTransactionManager manager) {
      managers.add(TransactionTracker.attach(manager));
    }
    return bean;
  }

  @Override
  @SuppressWarnings("try") // The suspension only has to end.
  public <T> T aroundNewLock(LockedMethod method, Callable<T> call) throws Exception {
    try (ThreadTransactions.Suspension outer =
        leavesEnclosingTransaction(method)
            ? ThreadTransactions.suspend()
            : ThreadTransactions.Suspension.NONE) {
      if (method.isFenced()) {
        FenceScope.requireNoTransaction();
        StaleSessions.postpone();
      }
      return call.call();
    } finally {
      StaleSessions.endPostponement();
    }
  }

  /** Such a method commits its own work before it releases the lock. */
  private boolean leavesEnclosingTransaction(LockedMethod method) {
    TransactionAttribute own = annotations.getTransactionAttribute(method.reflected(), null);
    return own != null
        && TransactionSynchronizationManager.isActualTransactionActive()
        && (own.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
            || own.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
  }

  @Override
  public <T> HoldsCall<T, Exception> fence(
      HoldsCall<T, Exception> work, LockedMethod method, TransactionOutcomes outcomes) {
    if (!SpringTransactions.HAS_JDBC) {
      throw new IllegalStateException(NEEDS_JDBC);
    }
    String manager = method.transactionManager();
    Duration maxIdle = method.maxIdle().orElse(null);
    AbstractPlatformTransactionManager chosen =
        manager.isBlank()
            ? null
            : TransactionTracker.attach(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, PlatformTransactionManager.class, manager));
    return holds -> {
      StaleSessions.endPostponement();
      FenceScope scope =
          FenceScope.enter(new FenceRequest(FenceRequest.list(holds), chosen, maxIdle, outcomes));
      try {
        if (annotations.getTransactionAttribute(method.reflected(), null) == null) {
          fenceOpenSession(scope, chosen == null ? managers : List.of(chosen));
          StaleSessions.refreshIfPossible();
        }
        return work.call(holds);
      } finally {
        scope.leave();
      }
    };
  }

  /**
   * With open-in-view, a method can read and change entities before its first transaction, so the
   * fence must come first.
   */
  private static void fenceOpenSession(
      FenceScope scope, List<AbstractPlatformTransactionManager> candidates) {
    // Of several databases, one that the method never uses may lack the fence's table.
    if (candidates.size() != 1
        || scope.locksFenceRows()
        || TransactionSynchronizationManager.isActualTransactionActive()) {
      return;
    }
    AbstractPlatformTransactionManager manager = candidates.get(0);
    if (!scope.isCommittedIn(manager) && !OrmSession.of(manager).equals(OrmSession.NONE)) {
      TransactionTracker.commitFence(manager);
    }
  }
}
