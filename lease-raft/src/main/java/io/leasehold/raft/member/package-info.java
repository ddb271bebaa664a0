/**
 * Manages a member's data directory and identity, its joining of the cluster, and membership
 * changes.
 */
@NullMarked
package io.leasehold.raft.member;

import org.jspecify.annotations.NullMarked;
