/**
 * Serves locks and elections: queues of keys under a prefix, each attached to its client's lease.
 * {@link io.leasehold.server.lock.LocksService} decides them with one command each; etcd's Lock and
 * Election services write the same keys by transactions. The waiters of both are in {@link
 * io.leasehold.server.lock.LockClaims}.
 */
@NullMarked
package io.leasehold.server.lock;

import org.jspecify.annotations.NullMarked;
