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
 * transaction ends. That transaction gets fresh entities, and rolls back if the lock was at risk. A
 * call inside another writing transaction is refused. If the method returns a {@link
 * java.util.concurrent.CompletionStage}, the lock is kept until that completes.
 *
 * <p>As with other Spring annotations, a call from within the same bean bypasses the proxy and
 * takes no lock.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Locked {
  /**
   * Returns the names of one or more locks. A name may have placeholders such as {@code
   * ${app.region}}, and SpEL templates over the arguments, such as {@code order-#{#id}}.
   */
  String[] value();

  /**
   * Returns the timeout for acquiring the locks, such as {@code 0s} or {@code 5m}; empty to wait
   * indefinitely. If a lock stays busy, a scheduled method is skipped, and any other throws {@link
   * LockBusyException}.
   */
  String maxWait() default "";

  /** Returns whether a void method that is not scheduled is skipped, too, if a lock stays busy. */
  boolean skipIfBusy() default false;

  /**
   * Returns whether the lock protects what transactions write. Set it to false if the lock guards
   * something else, so that the method may be called inside a transaction.
   */
  boolean guardsDatabase() default true;

  /**
   * Returns the timeout for acquiring the lock. This is an alias of {@link #maxWait}; set only one
   * of them. Unlike ShedLock's {@code lockAtMostFor}, it does not limit how long the lock is held.
   */
  String atMost() default "";

  /**
   * Returns whether the database itself rejects the transactions of former holders, even of one
   * that was paused just before its commit. If true, each transaction that the method begins on its
   * own thread uses a {@link io.leasehold.client.SqlFence}.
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
   * Returns whether each instance may run the method for the same fire time of its {@code
   * Scheduled} cron, one after the other. A method with a cron needs either this or {@link #once}.
   */
  boolean everyInstance() default false;

  /**
   * Returns the name under which {@link #once} records the method's runs; empty for the declaring
   * class and the method, such as {@code Billing.payOut}.
   */
  String job() default "";
}
