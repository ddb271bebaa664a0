package io.leasehold.client.internal.protocol;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Describes a key that holds or awaits a lock. The members and the other clients tell such keys
 * from the user's own by the same test; tests/lock-keys.tsv has its cases.
 *
 * @param mode {@link Mode#EXCLUSIVE} also for a candidate
 * @param isInDoubt whether the key may as well be the user's own. It competes all the same.
 */
public record LockKey(KeyEntry entry, Mode mode, boolean isInDoubt) {
  /** The upper half of the ID of each lease that a client grants for a key with a TTL. */
  public static final long TTL_MARK = 0x5454_4c4bL;

  /** What follows the name: perhaps a folder, the ID of a lease, and perhaps a number. */
  private static final Pattern ENTRY =
      Pattern.compile("/(?:(read|write)/)?(-?[0-9a-f]{1,20})(-[0-9]{1,20})?");

  /** The RWMutex of etcd's Go client names its keys by the time in nanoseconds. */
  private static final Pattern NANOSECONDS = Pattern.compile("[0-9]{19}");

  /** An ID as a cluster or one of our clients chooses it. */
  private static final Pattern GENERATED_ID = Pattern.compile("[0-9a-f]{13,16}");

  /** The beginning of the value that a client with a name gives its keys. */
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]{5,18}Z ");

  /** Returns what a key is to the lock of a name; empty if it does not compete for it. */
  public static Optional<LockKey> of(Bytes name, KeyEntry entry) {
    if (entry.leaseId() == 0 || !entry.key().startsWith(name)) {
      return Optional.empty();
    }
    String key = latin1(entry.key());
    Matcher parts = ENTRY.matcher(key).region(name.size(), key.length());
    if (!parts.matches()) {
      return Optional.empty();
    }
    String folder = parts.group(1);
    String id = parts.group(2);
    boolean isNumbered = parts.group(3) != null;
    Mode direct = isNumbered ? Mode.PERMIT : Mode.EXCLUSIVE;
    Mode mode = folder == null ? direct : folder.equals("read") ? Mode.READ : Mode.WRITE;
    boolean namesLease = names(id, entry.leaseId());
    if (!namesLease && entry.leaseId() >>> Integer.SIZE == TTL_MARK) {
      return Optional.empty();
    }
    if (!namesLease
        && !isNumbered
        && entry.value().size() == 0
        && NANOSECONDS.matcher(id).matches()) {
      return folder == null ? Optional.empty() : Optional.of(new LockKey(entry, mode, false));
    } else if (folder != null && !isNumbered) {
      // It belongs to a plain lock whose name ends with that folder.
      return Optional.empty();
    }
    return namesLease ? Optional.of(new LockKey(entry, mode, false)) : ifMoved(entry, mode, id);
  }

  /**
   * Returns the name of the lock that a key competes for; empty if there is none. A key such as
   * {@code orders/read/4d-1} counts as a reader of {@code orders}, not as a permit of {@code
   * orders/read}.
   */
  public static Optional<Bytes> nameOf(KeyEntry entry) {
    String key = latin1(entry.key());
    int lastSlash = key.lastIndexOf('/');
    return IntStream.of(key.lastIndexOf('/', lastSlash - 1), lastSlash)
        .filter(end -> end >= 0)
        .mapToObj(end -> Bytes.copyOf(Arrays.copyOf(entry.key().toArray(), end)))
        .filter(name -> of(name, entry).isPresent())
        .findFirst();
  }

  /** A lock's key may have been moved to another lease, by closeNotBefore or a resumed election. */
  private static Optional<LockKey> ifMoved(KeyEntry entry, Mode mode, String id) {
    boolean hasLockId = GENERATED_ID.matcher(id).matches();
    boolean hasLockValue =
        entry.value().size() == 0 || TIME.matcher(latin1(entry.value())).lookingAt();
    return entry.version() > 1 && (hasLockId || hasLockValue)
        ? Optional.of(new LockKey(entry, mode, hasLockId != hasLockValue))
        : Optional.empty();
  }

  /** Clients write an ID in hexadecimal, with a sign, or in decimal, and etcdctl pads it. */
  private static boolean names(String id, long leaseId) {
    String hex = Long.toHexString(leaseId);
    return id.equals(hex)
        || id.equals("0".repeat(16 - hex.length()) + hex)
        || id.equals(Long.toString(leaseId, 16))
        || id.equals(Long.toString(leaseId));
  }

  private static String latin1(Bytes bytes) {
    return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
  }
}
