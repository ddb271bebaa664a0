/** Encodes the rows of all state but keys: leases, members, users, alarms and events. */
@NullMarked
package io.leasehold.raft.storage.rows;

import org.jspecify.annotations.NullMarked;
