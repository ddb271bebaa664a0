/**
 * Defines what clients do in a run. Each {@link io.leasehold.jepsen.workload.Workload} starts its
 * clients through a {@link io.leasehold.jepsen.workload.WorkloadContext}, which stops them and
 * tracks what to read at the end. The seed determines the clients' random choices; the cluster's
 * responses, and so the trace, differ each time.
 */
@NullMarked
package io.leasehold.jepsen.workload;

import org.jspecify.annotations.NullMarked;
