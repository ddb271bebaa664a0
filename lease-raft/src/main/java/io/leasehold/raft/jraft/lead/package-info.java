/** Proves leadership with the vote window, the leader lease and shared heartbeat rounds. */
@NullMarked
package io.leasehold.raft.jraft.lead;

import org.jspecify.annotations.NullMarked;
