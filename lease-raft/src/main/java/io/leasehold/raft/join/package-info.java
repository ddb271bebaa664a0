/** Takes a starting member into its cluster: bootstrapping, registering, replacing, and removal. */
@NullMarked
package io.leasehold.raft.join;

import org.jspecify.annotations.NullMarked;
