package io.leasehold.client.internal.protocol;

import io.leasehold.client.Bytes;
import io.leasehold.client.internal.time.TimeOfDay;

/**
 * Describes the lock, permit or leadership that a caller wants.
 *
 * @param number tells the keys of one lease apart; 0 where it has only one
 * @param afterMillis how long a key with a priority waits before that counts; 0 for the default
 * @param guardsDatabase whether the transactions of the holder depend on the lock
 */
public record LockSpec(
    WaitQueue queue,
    long number,
    Bytes value,
    int priority,
    long afterMillis,
    boolean guardsDatabase) {
  /** Describes a key whose value has the time and the client's name; none if it has no name. */
  public static LockSpec of(String client, TimeOfDay clock, WaitQueue queue, long number) {
    Bytes value = client.isEmpty() ? Bytes.empty() : Bytes.of(clock.now() + " " + client);
    return new LockSpec(queue, number, value, 0, 0, queue.mode() != WaitQueue.Mode.PERMIT);
  }

  /** Returns this, or a copy that guards no database if the caller has said so. */
  public LockSpec guardingDatabase(boolean isGuarding) {
    return isGuarding ? this : new LockSpec(queue, number, value, priority, afterMillis, false);
  }

  /** Returns whether {@link #of} may have made a value. */
  public static boolean isOwnValue(String client, Bytes value) {
    return client.isEmpty() ? value.size() == 0 : value.text().endsWith("Z " + client);
  }
}
