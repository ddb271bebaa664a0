package io.leasehold.spring.boot.internal.orm;

import io.leasehold.client.Hold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the persistence contexts that a thread has opened before a lock, as open-in-view does.
 * If that fails, it refuses their transactions under the lock.
 */
public final class StaleSessions {
  /**
   * Has the locks whose former holders can have changed a session's entities, by the session's
   * holder in Spring.
   */
  private static final Map<Object, List<BooleanSupplier>> STALE =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final ThreadLocal<@Nullable Boolean> IS_POSTPONED = new ThreadLocal<>();

  private StaleSessions() {}

  /**
   * Refreshes at once, since the work can read and change entities before its first transaction.
   */
  public static void lockAcquired(BooleanSupplier isHeld) {
    resources().forEach(resource -> mark(resource, isHeld));
    if (IS_POSTPONED.get() == null) {
      refreshIfPossible();
    }
  }

  /** Leaves the refresh for new locks to the fence, which would have to repeat it. */
  public static void postpone() {
    IS_POSTPONED.set(true);
  }

  public static void endPostponement() {
    IS_POSTPONED.remove();
  }

  private static List<Object> resources() {
    return List.copyOf(TransactionSynchronizationManager.getResourceMap().values());
  }

  /** Makes a manager's open session stale for as long as a lock is held. */
  public static void mark(AbstractPlatformTransactionManager manager, Hold hold) {
    OrmSession.resourceOf(manager).ifPresent(resource -> mark(resource, hold::isHeld));
  }

  private static void mark(Object resource, BooleanSupplier isHeld) {
    if (!OrmSession.in(resource).equals(OrmSession.NONE)) {
      List<BooleanSupplier> locks = STALE.computeIfAbsent(resource, unknown -> new ArrayList<>());
      locks.removeIf(lock -> !lock.getAsBoolean());
      locks.add(isHeld);
    }
  }

  /** Tolerates a failure, since the lock's work may not use the session at all. */
  public static void refreshIfPossible() {
    for (Object resource : resources()) {
      try {
        refresh(resource);
      } catch (RuntimeException e) {
        LogFactory.getLog("io.leasehold.spring.boot.Locked")
            .debug("the session's next transaction repeats this refresh", e);
      }
    }
  }

  /**
   * Refreshes a manager's session, if it is stale.
   *
   * @throws IllegalStateException if its entities cannot be refreshed
   */
  public static void refresh(AbstractPlatformTransactionManager manager) {
    OrmSession.resourceOf(manager).ifPresent(StaleSessions::refresh);
  }

  private static void refresh(Object resource) {
    if (STALE.getOrDefault(resource, List.of()).stream().anyMatch(BooleanSupplier::getAsBoolean)) {
      OrmSession.in(resource).refreshEntities();
    }
    STALE.remove(resource);
  }
}
