/**
 * Serves etcd's locks and elections: queues of keys under a prefix, each attached to its client's
 * lease. The head of the queue holds the lock, or leads.
 *
 * <p>Entry classes: {@link io.leasehold.server.lock.LockService} and {@link
 * io.leasehold.server.lock.ElectionService}.
 */
@NullMarked
package io.leasehold.server.lock;

import org.jspecify.annotations.NullMarked;
