/**
 * Implements ShedLock's locks with leases; start at {@link
 * io.leasehold.shedlock.LeaseLockProvider}.
 */
@NullMarked
package io.leasehold.shedlock;

import org.jspecify.annotations.NullMarked;
