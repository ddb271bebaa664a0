/**
 * Implements the key space: multi-version keys attached to leases, the transactions that change
 * them, and the interface to their storage.
 *
 * <p>Revisions count the commands that changed a key, from 1 for a key space to which nothing was
 * ever written, as in etcd.
 */
@NullMarked
package io.leasehold.core.key;

import org.jspecify.annotations.NullMarked;
