/**
 * Runs a cluster of real members in a test's JVM. {@link io.leasehold.testkit.LeaseholdCluster} is
 * the entry point; the rest is implementation.
 */
@NullMarked
package io.leasehold.testkit;

import org.jspecify.annotations.NullMarked;
