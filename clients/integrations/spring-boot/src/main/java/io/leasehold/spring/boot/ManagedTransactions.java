package io.leasehold.spring.boot;

import io.leasehold.client.HoldsCall;
import io.leasehold.spring.boot.internal.orm.OrmSession;
import io.leasehold.spring.boot.internal.orm.StaleSessions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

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
  public <T> T aroundNewLock(LockedMethod method, @Nullable Object[] arguments, Callable<T> call)
      throws Exception {
    TransactionAttribute own =
        method.guardsDatabase() && ThreadTransactions.isInTransaction()
            ? annotations.getTransactionAttribute(method.reflected(), null)
            : null;
    boolean leavesEnclosing = own != null && leavesEnclosingTransaction(own, arguments);
    if (own != null && !leavesEnclosing && !own.isReadOnly() && !ThreadTransactions.isWriting()) {
      // Some drivers take read-only as a hint, and would commit the writes after the release.
      throw new IllegalStateException(
          ClassUtils.getQualifiedMethodName(method.reflected())
              + " writes, so it cannot take its lock inside a transaction, even a read-only one. Call it outside that transaction");
    }
    try (ThreadTransactions.Suspension outer =
        leavesEnclosing ? ThreadTransactions.suspend() : ThreadTransactions.Suspension.NONE) {
      if (method.isFenced()) {
        FenceScope.requireNoTransaction();
        StaleSessions.postpone();
      }
      return call.call();
    } finally {
      StaleSessions.endPostponement();
    }
  }

  /**
   * Returns whether a method commits its own work before it releases the lock. A change to an
   * entity of the enclosing transaction would be stored only with that transaction.
   */
  private boolean leavesEnclosingTransaction(
      TransactionAttribute own, @Nullable Object[] arguments) {
    int propagation = own.getPropagationBehavior();
    return (propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
            || propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
        && ThreadTransactions.manager()
            .filter(outer -> outer.equals(managerOf(own)))
            .map(OrmSession::of)
            .filter(session -> elements(arguments).noneMatch(session::manages))
            .isPresent();
  }

  private @Nullable AbstractPlatformTransactionManager managerOf(TransactionAttribute own) {
    String qualifier = own.getQualifier();
    if (StringUtils.hasText(qualifier)) {
      return named(qualifier);
    }
    PlatformTransactionManager primary =
        beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
    return primary == null ? null : TransactionTracker.attach(primary);
  }

  private AbstractPlatformTransactionManager named(String qualifier) {
    return TransactionTracker.attach(
        BeanFactoryAnnotationUtils.qualifiedBeanOfType(
            beans, PlatformTransactionManager.class, qualifier));
  }

  private static Stream<?> elements(@Nullable Object[] arguments) {
    return Stream.of(arguments)
        .flatMap(
            argument -> argument instanceof Collection<?> all ? all.stream() : Stream.of(argument))
        .filter(Objects::nonNull);
  }

  @Override
  public <T> HoldsCall<T, Exception> fence(
      HoldsCall<T, Exception> work, LockedMethod method, TransactionOutcomes outcomes) {
    if (!SpringTransactions.HAS_JDBC) {
      throw new IllegalStateException(NEEDS_JDBC);
    }
    String manager = method.transactionManager();
    Duration maxIdle = method.maxIdle().orElse(null);
    AbstractPlatformTransactionManager chosen = manager.isBlank() ? null : named(manager);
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
