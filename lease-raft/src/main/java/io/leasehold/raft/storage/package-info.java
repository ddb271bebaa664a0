/**
 * Stores the replicated state in RocksDB. No RocksDB type leaves this package. Only the apply
 * thread writes the state.
 */
@NullMarked
package io.leasehold.raft.storage;

import org.jspecify.annotations.NullMarked;
