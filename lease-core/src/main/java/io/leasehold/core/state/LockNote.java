package io.leasehold.core.state;

import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import org.jspecify.annotations.Nullable;

/**
 * Holds what few keys of locks have, beside the key itself. It ends with the key.
 *
 * @param key empty for the note that the lease's renewals have stopped, which ends with the lease
 * @param firstToken the key's create revision before it first stepped back; 0 if it never did
 * @param frontOf the name in whose queue the key stands at the front, as one of the {@link
 *     EarlierHolders}; empty for other keys
 */
public record LockNote(
    long leaseId,
    ByteArray key,
    int priority,
    long firstToken,
    @Nullable HandOverRecord request,
    ByteArray frontOf) {
  static LockNote empty(long leaseId, ByteArray key) {
    return new LockNote(leaseId, key, 0, 0, null, ByteArray.EMPTY);
  }

  LockNote withPriority(int newPriority) {
    return new LockNote(leaseId, key, newPriority, firstToken, request, frontOf);
  }

  LockNote withRequest(HandOverRecord newRequest) {
    return new LockNote(leaseId, key, priority, firstToken, newRequest, frontOf);
  }

  /** Returns the note of the key that has stepped back from a token. */
  LockNote steppedBackFrom(long token) {
    return new LockNote(
        leaseId, key, priority, firstToken != 0 ? firstToken : token, null, ByteArray.EMPTY);
  }

  LockNote atFrontOf(ByteArray name) {
    return new LockNote(leaseId, key, priority, firstToken, request, name);
  }
}
