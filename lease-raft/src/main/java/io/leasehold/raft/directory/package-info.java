/** Owns a member's data directory: its lock, its identity, its marks and its free space. */
@NullMarked
package io.leasehold.raft.directory;

import org.jspecify.annotations.NullMarked;
