/**
 * Holds leases in memory: the lease record and the table of live leases. One writer, the apply
 * thread; any reader.
 */
@NullMarked
package io.leasehold.core.lease;

import org.jspecify.annotations.NullMarked;
