package io.leasehold.shedlock;

import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Adapts a {@link HeldJob} to ShedLock's {@link SimpleLock}; extending the lock returns a new
 * instance that replaces this one.
 */
final class JobLock extends AbstractSimpleLock {
  private final HeldJob job;

  JobLock(LockConfiguration configuration, HeldJob job) {
    super(configuration);
    this.job = job;
  }

  @Override
  protected void doUnlock() {
    job.end();
  }

  @Override
  protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
    return job.extend(extended) ? Optional.of(new JobLock(extended, job)) : Optional.empty();
  }
}
