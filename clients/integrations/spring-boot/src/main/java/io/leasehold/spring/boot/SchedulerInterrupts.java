package io.leasehold.spring.boot;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Notes when Spring's schedulers interrupt their own threads, so that the interrupt is known even
 * if a job has cleared the flag. Any thread.
 *
 * <p>It reads the schedulers' fields, because their settings have no getters.
 */
final class SchedulerInterrupts implements DestructionAwareBeanPostProcessor {
  /** Holds, for each thread of a closed scheduler, when that scheduler stops waiting for it. */
  private static final Map<Thread, Instant> DEADLINES =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The bean name of each pool thread's scheduler. */
  private final Map<Thread, String> owners = Collections.synchronizedMap(new WeakHashMap<>());

  static boolean hasInterruptedThisThread() {
    Instant deadline = DEADLINES.get(Thread.currentThread());
    return deadline != null && !InstantSource.system().instant().isBefore(deadline);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof ThreadPoolTaskScheduler scheduler
        && scheduler.getScheduledExecutor() instanceof ThreadPoolExecutor pool) {
      ThreadFactory threads = pool.getThreadFactory();
      pool.setThreadFactory(
          worker -> {
            Thread thread = threads.newThread(worker);
            owners.put(thread, beanName);
            return thread;
          });
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof ThreadPoolTaskScheduler || bean instanceof SimpleAsyncTaskScheduler;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    if (Boolean.FALSE.equals(field(bean, "waitForTasksToCompleteOnShutdown"))) {
      // The pool now calls shutdownNow.
      owners.forEach(
          (thread, owner) -> {
            if (owner.equals(beanName)) {
              DEADLINES.put(thread, Instant.MIN);
            }
          });
    } else if (field(bean, "activeThreads") instanceof Set<?> threads
        && field(bean, "taskTerminationTimeout") instanceof Long millis) {
      // Spring has this setting from 6.2.11. Without it, the interrupt comes before the wait.
      boolean waitsFirst = Boolean.FALSE.equals(field(bean, "cancelRemainingTasksOnClose"));
      Instant deadline =
          waitsFirst ? InstantSource.system().instant().plusMillis(millis) : Instant.MIN;
      threads.forEach(thread -> DEADLINES.put((Thread) thread, deadline));
    }
  }

  private static @Nullable Object field(Object scheduler, String name) {
    DirectFieldAccessor fields = new DirectFieldAccessor(scheduler);
    return fields.isReadableProperty(name) ? fields.getPropertyValue(name) : null;
  }
}
