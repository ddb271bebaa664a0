/** Owns the RocksDB instance: its files, options, batches, snapshots and iterators. */
@NullMarked
package io.leasehold.raft.storage.db;

import org.jspecify.annotations.NullMarked;
