/**
 * Transports Raft messages over one gRPC stream from each member to each other. Entries and their
 * responses are handled on the event loops that read them; every other message is handed to an
 * executor.
 */
@NullMarked
package io.leasehold.raft.jraft.rpc;

import org.jspecify.annotations.NullMarked;
