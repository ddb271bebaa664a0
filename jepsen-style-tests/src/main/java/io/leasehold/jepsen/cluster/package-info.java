/**
 * Runs clusters of real members, injects faults from outside, and reads their status. Entry class:
 * {@link io.leasehold.jepsen.cluster.FaultCluster}; {@link
 * io.leasehold.jepsen.cluster.FaultBackend} opens one.
 */
@NullMarked
package io.leasehold.jepsen.cluster;

import org.jspecify.annotations.NullMarked;
