package io.leasehold.core.state;

import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import org.jspecify.annotations.Nullable;

/**
 * Holds what few keys of locks have, beside the key itself. It ends with the key.
 *
 * @param key empty for the note that the lease's renewals have stopped, which ends with the lease
 * @param firstToken the key's create revision before it first stepped back; 0 if it never did
 * @param earlier null unless the key may be one of the {@link EarlierHolders}
 */
public record LockNote(
    long leaseId,
    ByteArray key,
    int priority,
    long firstToken,
    @Nullable HandOverRecord request,
    @Nullable EarlierPlace earlier) {
  /**
   * Records a key's place in the queue of a name, at the moment when cluster version 6 began.
   *
   * @param permitsTaken by older keys, under the former rule
   */
  public record EarlierPlace(ByteArray name, long token, int permitsTaken) {}

  static LockNote empty(long leaseId, ByteArray key) {
    return new LockNote(leaseId, key, 0, 0, null, null);
  }

  LockNote withPriority(int newPriority) {
    return new LockNote(leaseId, key, newPriority, firstToken, request, earlier);
  }

  LockNote withRequest(HandOverRecord newRequest) {
    return new LockNote(leaseId, key, priority, firstToken, newRequest, earlier);
  }

  /** Returns the note of the key that has stepped back from a token. */
  LockNote steppedBackFrom(long token) {
    return new LockNote(leaseId, key, priority, firstToken != 0 ? firstToken : token, null, null);
  }

  LockNote withEarlierPlace(EarlierPlace place) {
    return new LockNote(leaseId, key, priority, firstToken, request, place);
  }
}
