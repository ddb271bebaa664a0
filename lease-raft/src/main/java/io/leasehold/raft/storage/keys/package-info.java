/** Writes, reads, counts and compacts the rows of keys and their history. */
@NullMarked
package io.leasehold.raft.storage.keys;

import org.jspecify.annotations.NullMarked;
