/**
 * Packs the commands of concurrent proposers into shared log entries. Any thread may propose;
 * nothing blocks.
 */
@NullMarked
package io.leasehold.raft.propose;

import org.jspecify.annotations.NullMarked;
