/**
 * Stores a run's trace: operations, watched events, faults, and the harness's own stalls, as lines
 * of JSON. Start at {@link io.leasehold.jepsen.trace.Trace}.
 *
 * <p>All times are nanoseconds of one monotonic clock of the harness, counted from the run's start.
 * Values are immutable; only {@link io.leasehold.jepsen.trace.TraceWriter} is designed for
 * concurrent writes.
 */
@NullMarked
package io.leasehold.jepsen.trace;

import org.jspecify.annotations.NullMarked;
