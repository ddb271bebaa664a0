/**
 * Defines what services see of the Raft engine, above all {@link io.leasehold.raft.Replica}. The
 * subpackages implement it, and {@code start} assembles them.
 */
@NullMarked
package io.leasehold.raft;

import org.jspecify.annotations.NullMarked;
