package io.leasehold.core.key;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a key that holds or awaits a lock. {@link #of} is the one test that tells such keys
 * from the others under a lock's name.
 *
 * <p>The test decides how entries apply, so a change needs a new cluster version. The clients have
 * the same test, and tests/lock-keys.tsv has the cases of all.
 *
 * @param name of the lock
 * @param isInDoubt whether the key may as well be the user's own. It competes all the same.
 */
public record LockKey(ByteArray name, Kind kind, boolean isInDoubt) {
  /** Lists the ways in which a key takes part in the queue of its name. */
  public enum Kind {
    /** A plain lock, or a candidate of an election. */
    EXCLUSIVE,
    PERMIT,
    READ,
    WRITE
  }

  static final String READERS = "/read";
  static final String WRITERS = "/write";

  /** What follows the last slash: the ID of a lease, and perhaps a number. */
  private static final Pattern ENTRY = Pattern.compile("(-?[0-9a-f]{1,20})(-[0-9]{1,20})?");

  /** The RWMutex of etcd's Go client names its keys by the time in nanoseconds. */
  private static final Pattern NANOSECONDS = Pattern.compile("[0-9]{19}");

  /** An ID as a cluster or one of our clients chooses it. */
  private static final Pattern GENERATED_ID = Pattern.compile("[0-9a-f]{13,16}");

  /** The beginning of the value that a client with a name gives its keys. */
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]{5,18}Z ");

  /** The upper half of the ID of each lease that a client grants for a key with a TTL. */
  private static final long TTL_MARK = 0x5454_4c4bL;

  /** Returns null if the key is not a lock's. It must have its value. */
  public static @Nullable LockKey of(VersionedKeyValue one) {
    return of(one.key(), one.leaseId(), one.value(), one.version() > 1);
  }

  /**
   * Returns null if the key is not a lock's.
   *
   * @param value at least its first {@link Attachment#VALUE_BYTES_MAX} bytes
   * @param wasRewritten whether the key was written again after its creation
   */
  public static @Nullable LockKey of(
      ByteArray key, long leaseId, ByteArray value, boolean wasRewritten) {
    if (leaseId == 0) {
      return null;
    }
    String text = new String(key.array(), StandardCharsets.ISO_8859_1);
    int slash = text.lastIndexOf('/');
    Matcher entry = ENTRY.matcher(text).region(slash + 1, text.length());
    if (slash <= 0 || !entry.matches()) {
      return null;
    }
    String id = entry.group(1);
    String parent = text.substring(0, slash);
    boolean isNumbered = entry.group(2) != null;
    if (names(id, leaseId)) {
      return in(key, parent, isNumbered, false);
    }
    if (leaseId >>> Integer.SIZE == TTL_MARK) {
      return null;
    }
    if (!isNumbered && value.isEmpty() && NANOSECONDS.matcher(id).matches()) {
      LockKey shared = in(key, parent, true, false);
      return shared.kind == Kind.PERMIT ? null : shared;
    }
    // A lock's key may have been moved to another lease, by closeNotBefore or a resumed election.
    boolean hasLockId = GENERATED_ID.matcher(id).matches();
    boolean hasLockValue = isLockValue(value);
    return wasRewritten && (hasLockId || hasLockValue)
        ? in(key, parent, isNumbered, hasLockId != hasLockValue)
        : null;
  }

  /** Returns whether a value is one that our clients give a lock, as opposed to a candidate. */
  public static boolean isLockValue(ByteArray value) {
    int length = Math.min(value.length(), Attachment.VALUE_BYTES_MAX);
    return length == 0
        || TIME.matcher(new String(value.array(), 0, length, StandardCharsets.ISO_8859_1))
            .lookingAt();
  }

  /** Clients write an ID in hexadecimal, with a sign, or in decimal, and etcdctl pads it. */
  private static boolean names(String id, long leaseId) {
    String hex = Long.toHexString(leaseId);
    return id.equals(hex)
        || id.equals("0".repeat(16 - hex.length()) + hex)
        || id.equals(Long.toString(leaseId, 16))
        || id.equals(Long.toString(leaseId));
  }

  private static LockKey in(ByteArray key, String parent, boolean isNumbered, boolean isInDoubt) {
    Kind kind = isNumbered ? Kind.PERMIT : Kind.EXCLUSIVE;
    int length = parent.length();
    if (isNumbered && length > READERS.length() && parent.endsWith(READERS)) {
      kind = Kind.READ;
      length -= READERS.length();
    } else if (isNumbered && length > WRITERS.length() && parent.endsWith(WRITERS)) {
      kind = Kind.WRITE;
      length -= WRITERS.length();
    }
    return new LockKey(ByteArray.wrap(Arrays.copyOf(key.array(), length)), kind, isInDoubt);
  }

  /** Returns whether the name is that of another lock's folder of readers or writers. */
  public boolean hasNameOfFolder() {
    return Stream.of(READERS, WRITERS)
        .anyMatch(
            folder ->
                name.length() > folder.length()
                    && name.hasBetween(name.length() - folder.length(), name.length(), folder));
  }

  /**
   * Returns how this key takes part in the queue of a name; null if it does not. The readers of x
   * have the same keys as the permits of a semaphore x/read, so they are in both queues.
   */
  public @Nullable Kind kindIn(ByteArray lock) {
    if (name.equals(lock)) {
      return kind;
    }
    boolean isPermit =
        (kind == Kind.READ && lock.equals(name.plus(READERS)))
            || (kind == Kind.WRITE && lock.equals(name.plus(WRITERS)));
    return isPermit ? Kind.PERMIT : null;
  }
}
