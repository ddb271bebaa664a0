/** Encodes and decodes the commands of the replicated log. Stateless. */
@NullMarked
package io.leasehold.raft.codec;

import org.jspecify.annotations.NullMarked;
