/**
 * Configures the client in Spring Boot applications: setting {@code leasehold.endpoints} provides a
 * {@link io.leasehold.client.LeaseClient} and {@link io.leasehold.spring.boot.LeaseLocks}.
 */
@NullMarked
package io.leasehold.spring.boot;

import org.jspecify.annotations.NullMarked;
