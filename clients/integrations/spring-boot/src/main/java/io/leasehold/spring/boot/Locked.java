package io.leasehold.spring.boot;

import io.leasehold.client.LeaseLostException;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean under a lock of the cluster. Its thread is interrupted when the lock is
 * at risk, and the caller gets a {@link LeaseLostException}.
 *
 * <p>The lock is held from before a transaction of the method begins until after it has ended, and
 * no longer than until the method returns: a future that it returns is not waited for. Calls within
 * the bean itself take no lock, as with other annotations of Spring.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Locked {
  /** Returns the lock's name, which may have placeholders such as {@code ${app.region}}. */
  String value();

  /**
   * Returns the timeout for acquiring the lock, such as {@code 0s} or {@code 5m}; empty to wait
   * indefinitely. On timeout, a void method is skipped, and any other throws {@link
   * LockBusyException}.
   */
  String maxWait() default "";

  /**
   * Returns the same as {@link #maxWait}; set only one of them. It does not limit how long the lock
   * is held.
   */
  String atMost() default "";

  /**
   * Returns whether each transaction that the method begins on its thread raises the lock's {@link
   * io.leasehold.client.SqlFence} first, and is rolled back if the lock was at risk before the
   * commit.
   */
  boolean fenced() default false;

  /**
   * Returns after how long without a statement the database ends a fenced transaction, such as
   * {@code 2m}; empty for the lock's TTL.
   */
  String maxIdle() default "";

  /**
   * Returns the bean name or qualifier of the only transaction manager whose transactions are
   * fenced; empty for all managers.
   */
  String transactionManager() default "";

  /**
   * Returns whether the method succeeds only once for each fire time of its {@code @Scheduled}
   * cron, on all instances together. A fenced method is retried if a risk to its lock has stopped
   * it before any commit.
   */
  boolean once() default false;

  /**
   * Returns the name under which {@link #once} records the method's runs; empty for the declaring
   * class and the method, such as {@code Billing.payOut}.
   */
  String job() default "";
}
