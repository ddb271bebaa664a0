/** Appends entries to JRaft's log, applies the committed ones, and reports each outcome. */
@NullMarked
package io.leasehold.raft.jraft.apply;

import org.jspecify.annotations.NullMarked;
