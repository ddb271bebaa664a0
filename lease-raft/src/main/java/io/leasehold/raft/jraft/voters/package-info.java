/** Reconciles Raft's configuration and the cluster version with the recorded members. */
@NullMarked
package io.leasehold.raft.jraft.voters;

import org.jspecify.annotations.NullMarked;
