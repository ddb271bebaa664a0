/**
 * Starts members as processes for cluster tests, benchmarks and fault runs. {@link
 * io.leasehold.harness.ServerProcess} runs one, {@link io.leasehold.harness.LoopbackCluster} a
 * cluster.
 */
@NullMarked
package io.leasehold.harness;

import org.jspecify.annotations.NullMarked;
