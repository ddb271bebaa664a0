package io.leasehold.client.internal.protocol;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import java.util.Optional;

/**
 * Describes the FIFO queue of a name, as a lock, permit or candidate of one mode sees it. All modes
 * share that queue, and {@link LockKey} says which keys are in it. A key holds when the older keys
 * leave it a permit.
 *
 * @param permits how many entries of this mode are admitted at once; 1 unless they are permits
 */
public record WaitQueue(Bytes name, Mode mode, int permits) {
  /** Lists the ways in which a key competes with the other keys of its name. */
  public enum Mode {
    EXCLUSIVE,
    READ,
    WRITE,
    PERMIT,
    CANDIDATE
  }

  public WaitQueue {
    if (permits < 1) {
      throw new IllegalArgumentException("there must be a permit at least: " + permits);
    }
  }

  /** Returns the queue of etcd's locks and elections: one holder at a time, in arrival order. */
  public static WaitQueue of(String name) {
    return of(name, Mode.EXCLUSIVE, 1);
  }

  /** Returns the queue of a name as the keys of one mode see it. */
  public static WaitQueue of(String name, Mode mode, int permits) {
    return new WaitQueue(Bytes.of(name), mode, permits);
  }

  /** Returns the prefix of this mode's keys. */
  public Bytes own() {
    return name.plus(
        Bytes.of(
            switch (mode) {
              case READ -> "/read/";
              case WRITE -> "/write/";
              case EXCLUSIVE, PERMIT, CANDIDATE -> "/";
            }));
  }

  /** Returns a range that contains all competing keys, and possibly more. */
  public KeyRange range() {
    return KeyRange.prefix(name.plus(Bytes.of("/")));
  }

  /** Returns how many permits an older key of a mode takes. */
  public int permitsTakenBy(Mode older) {
    if (older == mode && mode == Mode.READ) {
      return 0;
    }
    return older == mode ? 1 : permits;
  }

  /** Returns how many permits an older key in the range takes; 0 if it does not compete. */
  public int permitsTakenBy(KeyEntry older) {
    return LockKey.of(name, older).map(key -> permitsTakenBy(key.mode())).orElse(0);
  }

  /** Returns the key of a lease's entry; {@code number} is 0 where a lease has only one. */
  public Bytes key(long leaseId, long number) {
    Bytes last = Bytes.of(Long.toHexString(leaseId) + (number == 0 ? "" : "-" + number));
    return own().plus(last);
  }

  /**
   * Returns the prefix of a key that has the form of a lease's queue entry; empty for other keys.
   */
  public static Optional<Bytes> prefixOf(Bytes key, long leaseId) {
    String text = key.text();
    int end = text.lastIndexOf('/') + 1;
    boolean isEntry =
        end > 0 && text.substring(end).matches(Long.toHexString(leaseId) + "(-[0-9]+)?");
    return isEntry ? Optional.of(Bytes.of(text.substring(0, end))) : Optional.empty();
  }
}
