/** Provides the process's clocks and random numbers, with one class for each source. */
@NullMarked
package io.leasehold.raft.time;

import org.jspecify.annotations.NullMarked;
