/**
 * Serves etcd's lease service and renewals of many leases at once.
 *
 * <p>Entry class: {@link io.leasehold.server.lease.LeaseService}. Most renewals bypass it: {@link
 * io.leasehold.server.lease.KeepAliveFrames} answers them directly from HTTP/2 frames. Runs on
 * event loops and never blocks.
 */
@NullMarked
package io.leasehold.server.lease;

import org.jspecify.annotations.NullMarked;
