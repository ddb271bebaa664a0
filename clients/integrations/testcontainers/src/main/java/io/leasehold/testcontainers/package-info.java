/**
 * Runs members in containers, for tests: {@link io.leasehold.testcontainers.LeaseholdContainer} for
 * one, {@link io.leasehold.testcontainers.LeaseholdContainers} for a cluster of one or three.
 */
@NullMarked
package io.leasehold.testcontainers;

import org.jspecify.annotations.NullMarked;
