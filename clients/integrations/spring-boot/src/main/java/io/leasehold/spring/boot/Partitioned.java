package io.leasehold.spring.boot;

import io.leasehold.client.PartitionConsumer;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean for each partition that this application owns. The method has
 * the signature and the duties of {@link PartitionConsumer#consume}.
 *
 * <p>All values may have placeholders, such as {@code ${HOSTNAME}}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Partitioned {
  /** Returns the name of the set of partitions. Instances with the same name share the set. */
  String value();

  /** Returns the number of partitions, the same for all instances. */
  String count();

  /** Returns the maximum time until other instances take over if this one dies. */
  String ttl() default "10s";

  /**
   * Returns a stable name for this instance, which lets it keep its partitions across a restart;
   * empty for none.
   */
  String instance() default "";

  /** Returns how long the partitions of an {@link #instance} stay reserved after it has stopped. */
  String grace() default "10s";
}
