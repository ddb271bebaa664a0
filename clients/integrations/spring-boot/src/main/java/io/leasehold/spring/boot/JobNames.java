package io.leasehold.spring.boot;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.scope.ScopedProxyUtils;

/**
 * Refuses {@code once} methods that share a lock and a job name, and so would skip each other's
 * runs. Any thread.
 */
final class JobNames {
  private record Job(String lock, String name) {}

  private final Map<Job, String> owners = new ConcurrentHashMap<>();

  void add(String lock, String job, String beanName, Method method) {
    String bean =
        ScopedProxyUtils.isScopedTarget(beanName)
            ? ScopedProxyUtils.getOriginalBeanName(beanName)
            : beanName;
    String owner = bean + "." + method.getName();
    String first = owners.putIfAbsent(new Job(lock, job), owner);
    if (first != null && !first.equals(owner)) {
      throw new IllegalStateException(
          "%s and %s are both the job %s of the lock %s, so only one of them would run at each fire time;"
                  .formatted(first, owner, job, lock)
              + " give each a method with its own @Locked(job = ...)");
    }
  }
}
