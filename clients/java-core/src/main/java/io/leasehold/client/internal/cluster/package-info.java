/** Assembles the connection to a cluster, and spreads keys over several clusters. */
@NullMarked
package io.leasehold.client.internal.cluster;

import org.jspecify.annotations.NullMarked;
