/** Tracks, proves and transfers leadership, runs the lessor, and orders reads by it. */
@NullMarked
package io.leasehold.raft.jraft.lead;

import org.jspecify.annotations.NullMarked;
