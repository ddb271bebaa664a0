package io.leasehold.core.state;

import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import org.jspecify.annotations.Nullable;

/**
 * Holds what few keys of locks have, beside the key itself. It ends with the key.
 *
 * @param key empty for the note that the lease's renewals have stopped, which ends with the lease
 * @param firstToken the key's create revision before it first stepped back; 0 if it never did
 */
public record LockNote(
    long leaseId, ByteArray key, int priority, long firstToken, @Nullable HandOverRecord request) {}
