/**
 * Records what happens to leases, locks and members while the log is applied, so that operators can
 * query it later. Nothing that the cluster does depends on these records.
 */
@NullMarked
package io.leasehold.core.event;

import org.jspecify.annotations.NullMarked;
