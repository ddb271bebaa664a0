package io.leasehold.spring.boot;

import io.leasehold.client.LeaseLostException;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method under a distributed lock. If the lock is about to expire because renewals
 * fail, the method's thread is interrupted and the caller gets a {@link LeaseLostException}.
 *
 * <p>The lock is acquired before the method's transaction begins, and released after the
 * transaction ends. It covers only the call itself, not asynchronous work that continues after the
 * method returns. As with other Spring annotations, a call from within the same bean bypasses the
 * proxy and takes no lock.
 *
 * <p>For suspending functions and reactive code, use {@link
 * io.leasehold.client.LeaseClient#withLockAsync} instead.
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
   * Returns the timeout for acquiring the lock. This is an alias of {@link #maxWait}; set only one
   * of them. Unlike ShedLock's {@code lockAtMostFor}, it does not limit how long the lock is held.
   */
  String atMost() default "";

  /**
   * Returns whether to protect the method's transactions from former holders of the lock. If true,
   * each transaction that the method begins on its own thread uses a {@link
   * io.leasehold.client.SqlFence}, and rolls back if the lock was at risk before the commit.
   */
  boolean fenced() default false;

  /**
   * Returns the idle timeout of fenced transactions, such as {@code 2m}. The database ends a
   * transaction that runs no statement for this long. The default is the lock's TTL.
   */
  String maxIdle() default "";

  /**
   * Returns the bean name or qualifier of the only transaction manager whose transactions are
   * fenced; empty for all managers.
   */
  String transactionManager() default "";

  /**
   * Returns whether to skip the method if any instance has already completed it for the same fire
   * time of its {@code @Scheduled} cron. A {@link #fenced} method is retried if its lock became at
   * risk before it committed anything.
   */
  boolean once() default false;

  /**
   * Returns the name under which {@link #once} records the method's runs; empty for the declaring
   * class and the method, such as {@code Billing.payOut}.
   */
  String job() default "";
}
