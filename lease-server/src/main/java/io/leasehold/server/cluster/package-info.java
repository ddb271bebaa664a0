/**
 * Serves etcd's Cluster and Maintenance services, leadership transfer, and a member's release
 * version. Runs on event loops and never blocks.
 */
@NullMarked
package io.leasehold.server.cluster;

import org.jspecify.annotations.NullMarked;
