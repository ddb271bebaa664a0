/**
 * Provides Leasehold's Java client: leases that are kept alive, and the locks, elections and
 * registries built on them.
 *
 * <p>Start at {@link io.leasehold.client.LeaseClient}. The types here are all that users see; they
 * name types of the JDK and of this package alone. What is under {@code internal} may change at any
 * time.
 *
 * <p>The public API is stable: a program that was compiled against a release runs with every later
 * one of the same major version. Interfaces other than listeners and {@link
 * io.leasehold.client.HeldWork} are implemented by the client alone, and records that it returns
 * are made by it alone, so both may grow.
 *
 * <p>Everything public may be used on any thread. Listeners and future callbacks run on threads of
 * the client or on an executor that its builder was given; one event at a time for each listener. A
 * listener may block: it delays no renewal, and no event of another lease.
 */
@NullMarked
package io.leasehold.client;

import org.jspecify.annotations.NullMarked;
