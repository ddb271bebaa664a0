package io.leasehold.core.key;

import java.util.Arrays;
import java.util.List;

/**
 * Describes which keys a lock competes with, in the layout of etcd's recipes. A key holds the lock
 * when fewer than {@code permits} of its rivals are older.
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

  private static final String READERS = "/read/";
  private static final String WRITERS = "/write/";

  public QueueRule {
    if (permits < 1 || (permits > 1 && mode != Mode.PERMIT)) {
      throw new IllegalArgumentException("permits out of range: " + permits);
    }
  }

  /** Returns the prefixes of the competing keys. */
  public List<ByteArray> rivals() {
    return switch (mode) {
      case EXCLUSIVE, PERMIT, NESTED -> List.of(below("/"));
      case READ -> List.of(below(WRITERS));
      case WRITE -> List.of(below(READERS), below(WRITERS));
    };
  }

  public boolean isNested() {
    return mode == Mode.NESTED;
  }

  /** Returns the key of a lease; the number tells its keys apart where it may have several. */
  public ByteArray key(long leaseId, long number) {
    String lease = Long.toHexString(leaseId);
    return below(
        switch (mode) {
          case EXCLUSIVE -> "/" + lease;
          case NESTED -> "/" + Long.toString(leaseId, 16);
          case PERMIT -> "/" + lease + "-" + Long.toUnsignedString(number);
          case READ -> READERS + lease + "-" + Long.toUnsignedString(number);
          case WRITE -> WRITERS + lease + "-" + Long.toUnsignedString(number);
        });
  }

  private ByteArray below(String suffix) {
    byte[] end = ByteArray.utf8(suffix).array();
    byte[] key = Arrays.copyOf(name.array(), name.length() + end.length);
    System.arraycopy(end, 0, key, name.length(), end.length);
    return ByteArray.wrap(key);
  }
}
