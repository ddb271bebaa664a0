package io.leasehold.client;

import java.util.List;
import java.util.Optional;

/**
 * Describes the FIFO queue of keys behind a lock, semaphore or election: its key prefixes and the
 * number of concurrent holders.
 *
 * <p>A key with a further slash belongs to a nested name, such as {@code orders/42} under {@code
 * orders}, and does not compete.
 *
 * @param own the key prefix of this queue's entries
 * @param rivals the key prefixes of competing entries, in order
 * @param permits how many entries are admitted at once
 */
record WaitQueue(Bytes own, List<Bytes> rivals, int permits) {
  WaitQueue {
    rivals = List.copyOf(rivals);
    if (permits < 1) {
      throw new IllegalArgumentException("there must be a permit at least: " + permits);
    }
  }

  /** Returns the queue of etcd's locks and elections: one holder at a time, in arrival order. */
  static WaitQueue of(String name) {
    return of(name, 1);
  }

  /** Returns a queue with the given number of permits. */
  static WaitQueue of(String name, int permits) {
    Bytes prefix = Bytes.of(name + "/");
    return new WaitQueue(prefix, List.of(prefix), permits);
  }

  /** Returns a range that contains all competing keys, and possibly more. */
  KeyRange range() {
    return new KeyRange(rivals.get(0), rivals.get(rivals.size() - 1).prefixEnd());
  }

  /** Returns whether a key in the range is a competing entry. */
  boolean isRival(Bytes key) {
    return rivals.stream().anyMatch(prefix -> isDirectlyUnder(prefix, key));
  }

  /** Returns whether a key consists of a prefix and one more path segment. */
  static boolean isDirectlyUnder(Bytes prefix, Bytes key) {
    return key.startsWith(prefix) && !key.hasSlashFrom(prefix.size());
  }

  /** Returns the key of a lease's only entry in this queue. */
  Bytes key(long leaseId) {
    return own.plus(Bytes.of(Long.toHexString(leaseId)));
  }

  /**
   * Returns the prefix of a key that has the form of a lease's queue entry; empty for other keys.
   */
  static Optional<Bytes> prefixOf(Bytes key, long leaseId) {
    String text = key.text();
    int end = text.lastIndexOf('/') + 1;
    boolean isEntry =
        end > 0 && text.substring(end).matches(Long.toHexString(leaseId) + "(-[0-9]+)?");
    return isEntry ? Optional.of(Bytes.of(text.substring(0, end))) : Optional.empty();
  }

  /** Returns the key of one of a lease's several entries in this queue. */
  Bytes key(long leaseId, long number) {
    return own.plus(Bytes.of(Long.toHexString(leaseId) + "-" + number));
  }
}
