/** Keeps rule S6 without JRaft's types: the leader lease, and the refusal of votes in it. */
@NullMarked
package io.leasehold.raft.leaderlease;

import org.jspecify.annotations.NullMarked;
