/** Manages a member's data directory: its lock, identity and folders. Used at startup. */
@NullMarked
package io.leasehold.raft.member;

import org.jspecify.annotations.NullMarked;
