/** Addresses other members, and connects to their peer ports with or without TLS. */
@NullMarked
package io.leasehold.raft.net;

import org.jspecify.annotations.NullMarked;
