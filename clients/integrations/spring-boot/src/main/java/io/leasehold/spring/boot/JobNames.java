package io.leasehold.spring.boot;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.scope.ScopedProxyUtils;

/**
 * Warns about {@code once} methods that share a lock and a job name, and so skip each other's runs.
 * Any thread.
 */
final class JobNames {
  private static final Log LOG = LogFactory.getLog(Locked.class);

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
      LOG.warn(
          "%s and %s are both the job %s of the lock %s, so only one of them runs at each fire time;"
                  .formatted(first, owner, job, lock)
              + " give each a method with its own @Locked(job = ...)");
    }
  }
}
