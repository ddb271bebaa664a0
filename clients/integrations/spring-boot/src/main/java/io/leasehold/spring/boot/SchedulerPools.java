package io.leasehold.spring.boot;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Tracks which scheduler's pool owns each thread, so that the pool's interrupt is known even if a
 * job has cleared the flag. Any thread.
 */
final class SchedulerPools implements DestructionAwareBeanPostProcessor {
  /** Set on the threads of a pool, and shared by them. */
  private static final ThreadLocal<@Nullable AtomicBoolean> IS_INTERRUPTED = new ThreadLocal<>();

  private final Map<String, AtomicBoolean> pools = new ConcurrentHashMap<>();

  static boolean hasInterruptedThisThread() {
    AtomicBoolean isInterrupted = IS_INTERRUPTED.get();
    return isInterrupted != null && isInterrupted.get();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof ThreadPoolTaskScheduler scheduler
        && scheduler.getScheduledExecutor() instanceof ThreadPoolExecutor pool) {
      AtomicBoolean isInterrupted = new AtomicBoolean();
      pools.put(beanName, isInterrupted);
      ThreadFactory threads = pool.getThreadFactory();
      pool.setThreadFactory(
          worker ->
              threads.newThread(
                  () -> {
                    IS_INTERRUPTED.set(isInterrupted);
                    worker.run();
                  }));
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof ThreadPoolTaskScheduler;
  }

  /**
   * The scheduler now calls {@code shutdownNow}, unless it is set to wait. That setting has no
   * getter.
   */
  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    Object waits =
        new DirectFieldAccessor(bean).getPropertyValue("waitForTasksToCompleteOnShutdown");
    Optional.ofNullable(pools.remove(beanName))
        .ifPresent(isInterrupted -> isInterrupted.set(Boolean.FALSE.equals(waits)));
  }
}
