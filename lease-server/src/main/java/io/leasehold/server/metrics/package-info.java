/**
 * Exposes the member's Prometheus metrics. All components update {@link
 * io.leasehold.server.metrics.ServerMetrics}, on any thread; nothing here takes a lock on the
 * renewal path.
 */
@NullMarked
package io.leasehold.server.metrics;

import org.jspecify.annotations.NullMarked;
