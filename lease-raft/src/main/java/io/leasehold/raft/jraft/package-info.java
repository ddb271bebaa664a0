/**
 * Implements {@link io.leasehold.raft.Replica} with SOFAJRaft. No JRaft type leaves this package
 * and its subpackages.
 */
@NullMarked
package io.leasehold.raft.jraft;

import org.jspecify.annotations.NullMarked;
