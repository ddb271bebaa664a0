/** Stores JRaft's log, term and vote, and observes their writes. */
@NullMarked
package io.leasehold.raft.jraft.log;

import org.jspecify.annotations.NullMarked;
