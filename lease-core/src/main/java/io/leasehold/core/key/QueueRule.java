package io.leasehold.core.key;

import java.util.List;

/**
 * Describes a request for a lock, whose keys have the layout of etcd's recipes. {@link Rivalry}
 * says when it holds.
 *
 * @param permits 1, unless the mode is {@link Mode#PERMIT}
 */
public record QueueRule(ByteArray name, Mode mode, int permits) {
  /** Lists the kinds of locks. */
  public enum Mode {
    EXCLUSIVE,
    READ,
    WRITE,
    PERMIT,
    /**
     * As etcd's Lock call: the keys of nested names, such as orders/42 under orders, compete too.
     */
    NESTED
  }

  private static final String READERS = LockKey.READERS + "/";
  private static final String WRITERS = LockKey.WRITERS + "/";

  public QueueRule {
    if (permits < 1 || (permits > 1 && mode != Mode.PERMIT)) {
      throw new IllegalArgumentException("permits out of range: " + permits);
    }
  }

  /** Returns the prefix of all keys of the name. */
  public ByteArray prefix() {
    return name.plus("/");
  }

  /** Returns the prefixes that the request's user must be allowed to read. */
  public List<ByteArray> readPrefixes() {
    return switch (mode) {
      case EXCLUSIVE, PERMIT, NESTED -> List.of(prefix());
      case READ -> List.of(name.plus(WRITERS));
      case WRITE -> List.of(name.plus(READERS), name.plus(WRITERS));
    };
  }

  /** Returns whether a key of this name is a reader's or a writer's. */
  public boolean isOfReadWriteLock(ByteArray key) {
    return Rivalry.folderOf(name, key) != LockKey.Kind.EXCLUSIVE;
  }

  public boolean isNested() {
    return mode == Mode.NESTED;
  }

  /** Returns the key of a lease; the number tells its keys apart where it may have several. */
  public ByteArray key(long leaseId, long number) {
    String lease = Long.toHexString(leaseId);
    return name.plus(
        switch (mode) {
          case EXCLUSIVE -> "/" + lease;
          case NESTED -> "/" + Long.toString(leaseId, 16);
          case PERMIT -> "/" + lease + "-" + Long.toUnsignedString(number);
          case READ -> READERS + lease + "-" + Long.toUnsignedString(number);
          case WRITE -> WRITERS + lease + "-" + Long.toUnsignedString(number);
        });
  }
}
