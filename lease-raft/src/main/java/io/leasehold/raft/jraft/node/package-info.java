/** Configures, starts and stops JRaft's node. */
@NullMarked
package io.leasehold.raft.jraft.node;

import org.jspecify.annotations.NullMarked;
