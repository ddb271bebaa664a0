/** Holds all reflection into JRaft. */
@NullMarked
package io.leasehold.raft.jraft.internals;

import org.jspecify.annotations.NullMarked;
