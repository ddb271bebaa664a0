/**
 * Derives a member's memory limits from its heap size, and counts bytes against them. It is not in
 * lease-core, so that the result of a log entry cannot depend on the heap (S10).
 */
@NullMarked
package io.leasehold.raft.memory;

import org.jspecify.annotations.NullMarked;
