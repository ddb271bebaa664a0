package io.leasehold.core.lease;

import org.jspecify.annotations.Nullable;

/**
 * Pairs the holder of a lease with the client that last renewed it through this member, for
 * diagnostics. Shared by all leases with the same pair, so that a lease needs one reference for the
 * two.
 *
 * @param holder part of the replicated state
 * @param renewer known to this member alone; null when the lease was not renewed here
 */
record Contact(Holder holder, @Nullable Renewer renewer) {}
