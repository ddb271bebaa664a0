/** Copies the state for a backup, and writes the state of a restored member. */
@NullMarked
package io.leasehold.raft.storage.backup;

import org.jspecify.annotations.NullMarked;
