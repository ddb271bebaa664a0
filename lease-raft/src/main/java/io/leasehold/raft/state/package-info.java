/**
 * Exposes the replicated state to backups: its position in history, its records and its keys.
 * Independent of the storage and backup formats.
 */
@NullMarked
package io.leasehold.raft.state;

import org.jspecify.annotations.NullMarked;
