package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.ByteArray;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Classifies a leased key as part of a lock, election or service, by the key layouts of etcd's
 * clients and ours.
 *
 * @param name of the lock, election or service
 */
public record KeyRole(HoldKind kind, ByteArray name) {
  private static final ByteArray READ = ByteArray.utf8("/read");
  private static final ByteArray WRITE = ByteArray.utf8("/write");

  /** The value that our client writes to a lock key: the request time and its name. */
  private static final Pattern LOCK_VALUE = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z .*");

  /**
   * Returns the role of a key.
   *
   * @param value the beginning of the key's value; that of an election's candidate is not empty
   */
  static KeyRole of(ByteArray key, long leaseId, ByteArray value) {
    int slash = lastSlash(key);
    if (slash <= 0) {
      return new KeyRole(HoldKind.SERVICE, key);
    }
    ByteArray parent = cut(key, slash);
    String last = text(key, slash + 1);
    String id = last;
    boolean isNumbered = false;
    int dash = last.indexOf('-', 1);
    if (dash > 0) {
      id = last.substring(0, dash);
      isNumbered = true;
    }
    if (!id.equals(Long.toHexString(leaseId)) && !id.equals(Long.toString(leaseId, 16))) {
      return new KeyRole(HoldKind.SERVICE, parent);
    }
    if (!isNumbered) {
      boolean isLock = value.isEmpty() || LOCK_VALUE.matcher(text(value, 0)).matches();
      return new KeyRole(isLock ? HoldKind.LOCK : HoldKind.ELECTION, parent);
    }
    for (ByteArray side : new ByteArray[] {READ, WRITE}) {
      if (endsWith(parent, side)) {
        return new KeyRole(HoldKind.READ_WRITE_LOCK, cut(parent, parent.length() - side.length()));
      }
    }
    return new KeyRole(HoldKind.SEMAPHORE, parent);
  }

  /** Returns whether the keys form a queue of one holder and its waiters. */
  public boolean isQueue() {
    return isQueue(kind);
  }

  static boolean isQueue(HoldKind kind) {
    return kind == HoldKind.LOCK || kind == HoldKind.ELECTION;
  }

  /** Returns whether a key of a read-write lock is a writer's. */
  static boolean isOfWriter(ByteArray key) {
    return endsWith(cut(key, Math.max(0, lastSlash(key))), WRITE);
  }

  private static int lastSlash(ByteArray key) {
    int at = key.length() - 1;
    while (at >= 0 && key.array()[at] != '/') {
      at--;
    }
    return at;
  }

  private static boolean endsWith(ByteArray key, ByteArray end) {
    int from = key.length() - end.length();
    return from > 0 && Arrays.equals(key.array(), from, key.length(), end.array(), 0, end.length());
  }

  private static ByteArray cut(ByteArray key, int length) {
    return ByteArray.wrap(Arrays.copyOf(key.array(), length));
  }

  private static String text(ByteArray bytes, int from) {
    return new String(bytes.array(), from, bytes.length() - from, StandardCharsets.UTF_8);
  }
}
