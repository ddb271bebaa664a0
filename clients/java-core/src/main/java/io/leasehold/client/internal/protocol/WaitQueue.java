package io.leasehold.client.internal.protocol;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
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
public record WaitQueue(Bytes name, Mode mode, Bytes own, List<Bytes> rivals, int permits) {
  /** Lists the ways in which a key competes with the other keys of its name. */
  public enum Mode {
    EXCLUSIVE,
    READ,
    WRITE,
    PERMIT,
    CANDIDATE
  }

  public WaitQueue {
    rivals = List.copyOf(rivals);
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
    if (mode != Mode.READ && mode != Mode.WRITE) {
      Bytes prefix = Bytes.of(name + "/");
      return new WaitQueue(Bytes.of(name), mode, prefix, List.of(prefix), permits);
    }
    Bytes reading = Bytes.of(name + "/read/");
    Bytes writing = Bytes.of(name + "/write/");
    return mode == Mode.READ
        ? new WaitQueue(Bytes.of(name), mode, reading, List.of(writing), permits)
        : new WaitQueue(Bytes.of(name), mode, writing, List.of(reading, writing), permits);
  }

  /** Returns a range that contains all competing keys, and possibly more. */
  public KeyRange range() {
    return new KeyRange(rivals.get(0), rivals.get(rivals.size() - 1).prefixEnd());
  }

  /** Returns whether a key in the range is a competing entry. */
  public boolean isRival(Bytes key) {
    return rivals.stream().anyMatch(prefix -> isDirectlyUnder(prefix, key));
  }

  /** Returns whether a key consists of a prefix and one more path segment. */
  public static boolean isDirectlyUnder(Bytes prefix, Bytes key) {
    byte[] bytes = key.toArray();
    for (int at = prefix.size(); at < bytes.length; at++) {
      if (bytes[at] == '/') {
        return false;
      }
    }
    return key.startsWith(prefix);
  }

  /** Returns the key of a lease's entry; {@code number} is 0 where a lease has only one. */
  public Bytes key(long leaseId, long number) {
    Bytes last = Bytes.of(Long.toHexString(leaseId) + (number == 0 ? "" : "-" + number));
    return own.plus(last);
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
