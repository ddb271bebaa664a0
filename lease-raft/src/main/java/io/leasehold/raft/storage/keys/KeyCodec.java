package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.rows.StateCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Encodes and decodes the rows of the key space, which {@link io.leasehold.raft.storage} lists. The
 * key of a version is escaped so that order is kept and no key is a prefix of another. In an
 * attachment, negative lease IDs come first.
 *
 * <p>A row's value begins with the version of its layout. A tombstone holds nothing else. {@link
 * CurrentRows} says which current rows omit the key's value. Stateless.
 */
public final class KeyCodec {
  /** Changes in one row of history: bounds what reading a row costs. */
  static final int CHANGES_PER_ROW_MAX = 1024;

  /** The first key of all rows after those of a kind. */
  private static final byte[][] AFTER_KIND = new byte[Byte.MAX_VALUE][];

  private static final byte[] DELETION = {StateCodec.VERSION};
  private static final byte[] ATTACHMENT = {StateCodec.VERSION};

  /** The layout of an attachment that has metadata. */
  private static final byte DESCRIBED_ATTACHMENT = 2;

  /** The same with the attempt of a lock before the value. */
  private static final byte ATTACHMENT_WITH_ATTEMPT = 3;

  /** The same layout, for a key whose client can be asked to hand over. */
  private static final byte FOLLOWED_ATTACHMENT = 4;

  /** The size of such an attachment, excluding the prefix of the key's value. */
  private static final int ATTACHMENT_BYTES = 1 + 2 * Long.BYTES;

  private static final byte ESCAPED_ZERO = (byte) 0xff;
  private static final byte END = 1;
  private static final byte AFTER_END = 2;
  private static final int END_BYTES = 2;

  /** Of a key's record without the value. */
  static final int RECORD_BYTES = 1 + 4 * Long.BYTES;

  private static final int HISTORY_KEY_BYTES = 1 + Long.BYTES + Integer.BYTES;

  /** What comes before the key in an attachment's. */
  static final int ATTACHED_PREFIX_BYTES = 1 + Long.BYTES;

  private static final int NUMBERS_BYTES = 1 + 3 * Long.BYTES;

  /** Of one lease in the numbers. */
  private static final int ENDED_BYTES = 2 * Long.BYTES;

  private static final byte CHANGE_PUT = 1;
  private static final byte CHANGE_DELETED = 2;

  private static final byte WHICH_NUMBERS = 0;
  private static final byte WHICH_PURGED = 1;
  private static final byte WHICH_DELETED_RANGE = 2;

  static {
    for (int kind = 0; kind < AFTER_KIND.length; kind++) {
      AFTER_KIND[kind] = new byte[] {(byte) (kind + 1)};
    }
  }

  private KeyCodec() {}

  /**
   * The metadata of the key space.
   *
   * @param hash the hash of everything ever written
   * @param ended the ended leases that the rows may not reflect yet
   */
  public record Numbers(long revision, long compactedRevision, long hash, EndedLeases ended) {
    /** The metadata of a key space that was never written to. */
    static final Numbers FIRST = new Numbers(1, 0, 0, EndedLeases.NONE);

    Numbers withRevision(long newRevision) {
      return new Numbers(newRevision, compactedRevision, hash, ended);
    }

    Numbers withCompactedRevision(long newCompactedRevision) {
      return new Numbers(revision, newCompactedRevision, hash, ended);
    }

    Numbers withHash(long newHash) {
      return new Numbers(revision, compactedRevision, newHash, ended);
    }

    Numbers with(EndedLease lease) {
      return with(ended.with(lease));
    }

    Numbers without(Set<EndedLease> cleaned) {
      EndedLeases rest = ended.without(cleaned);
      return rest.size() == ended.size() ? this : with(rest);
    }

    private Numbers with(EndedLeases newEnded) {
      return new Numbers(revision, compactedRevision, hash, newEnded);
    }
  }

  /**
   * The progress of deleting compacted versions.
   *
   * @param revision the last fully completed compaction
   * @param nextRevision where the next one resumes, together with {@code nextPart}
   */
  public record Purged(long revision, long nextRevision, int nextPart) {
    static final Purged NOTHING = new Purged(0, 1, 0);
  }

  /** One change in history. */
  record Change(ByteArray key, boolean isPut) {}

  static byte[] afterKind(byte kind) {
    return AFTER_KIND[kind];
  }

  // ---------------------------------------------------------------- current versions

  public static byte[] currentKey(ByteArray key) {
    byte[] row = new byte[1 + key.length()];
    row[0] = StateCodec.KIND_CURRENT;
    System.arraycopy(key.array(), 0, row, 1, key.length());
    return row;
  }

  static ByteArray keyOfCurrent(byte[] row) {
    return ByteArray.wrap(Arrays.copyOfRange(row, 1, row.length));
  }

  public static byte[] record(VersionedKeyValue keyValue) {
    return ByteBuffer.allocate(RECORD_BYTES + keyValue.value().length())
        .put(StateCodec.VERSION)
        .putLong(keyValue.createRevision())
        .putLong(keyValue.modRevision())
        .putLong(keyValue.version())
        .putLong(keyValue.leaseId())
        .put(keyValue.value().array())
        .array();
  }

  /** Returns the mod revision from a record's header. */
  static long modRevision(byte[] record) {
    return ByteBuffer.wrap(record).getLong(1 + Long.BYTES);
  }

  /** Returns the lease from a record's header, 0 for none. */
  static long leaseId(byte[] record) {
    return ByteBuffer.wrap(record).getLong(1 + 3 * Long.BYTES);
  }

  public static VersionedKeyValue keyValue(ByteArray key, byte[] record) {
    checkLayout(record);
    return keyValueOfAnyLayout(key, record);
  }

  /** As {@link #keyValue}; all layouts have the same header fields after their first byte. */
  static VersionedKeyValue keyValueOfAnyLayout(ByteArray key, byte[] record) {
    if (record.length < RECORD_BYTES) {
      throw new DamagedValueException("a key's record of " + record.length + " bytes");
    }
    ByteBuffer buffer = ByteBuffer.wrap(record, 1, record.length - 1);
    long createRevision = buffer.getLong();
    long modRevision = buffer.getLong();
    long version = buffer.getLong();
    long leaseId = buffer.getLong();
    if (createRevision <= 0 || modRevision < createRevision || version <= 0) {
      throw new DamagedValueException(
          "a key of version "
              + version
              + ", created at revision "
              + createRevision
              + " and changed at "
              + modRevision);
    }
    ByteArray value = ByteArray.wrap(Arrays.copyOfRange(record, RECORD_BYTES, record.length));
    return new VersionedKeyValue(key, value, createRevision, modRevision, version, leaseId);
  }

  // ---------------------------------------------------------------- all versions

  public static byte[] versionKey(ByteArray key, long revision) {
    byte[] row = versions(key, END, Long.BYTES);
    ByteBuffer.wrap(row).putLong(row.length - Long.BYTES, ~revision);
    return row;
  }

  /** Returns the row of another version of the same key. */
  static byte[] atRevision(byte[] row, long revision) {
    byte[] other = row.clone();
    ByteBuffer.wrap(other).putLong(row.length - Long.BYTES, ~revision);
    return other;
  }

  /** Returns the lower bound of this key's version rows. */
  static byte[] versionsStart(ByteArray key) {
    return versions(key, END, 0);
  }

  /** Returns a row key after all versions of this key and before those of any later key. */
  static byte[] versionsEnd(ByteArray key) {
    return versions(key, AFTER_END, 0);
  }

  /** As {@link #versionsEnd(ByteArray)}, of the key of which the row is a version. */
  static byte[] versionsEnd(byte[] row) {
    byte[] end = Arrays.copyOf(row, row.length - Long.BYTES);
    end[end.length - 1] = AFTER_END;
    return end;
  }

  /** Returns whether two rows are versions of one key. */
  static boolean isSameKey(byte[] row, byte[] other) {
    return row.length == other.length
        && Arrays.equals(row, 0, row.length - Long.BYTES, other, 0, row.length - Long.BYTES);
  }

  static long revisionOfVersion(byte[] row) {
    checkVersionRow(row);
    return ~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
  }

  static ByteArray keyOfVersion(byte[] row) {
    checkVersionRow(row);
    int end = row.length - Long.BYTES - END_BYTES;
    byte[] key = new byte[end - 1];
    int length = 0;
    for (int i = 1; i < end; i++) {
      key[length++] = row[i];
      if (row[i] == 0 && (++i >= end || row[i] != ESCAPED_ZERO)) {
        throw new DamagedValueException("a version of a key with a bad escape");
      }
    }
    return ByteArray.wrap(length == key.length ? key : Arrays.copyOf(key, length));
  }

  private static void checkVersionRow(byte[] row) {
    int end = row.length - Long.BYTES;
    if (end < 1 + END_BYTES || row[end - 1] != END || row[end - 2] != 0) {
      throw new DamagedValueException(
          "a key version row of " + row.length + " bytes with no terminator");
    }
  }

  /** Returns the tombstone: the version that marks a key as deleted. */
  static byte[] deletion() {
    return DELETION;
  }

  static boolean isDeletion(int recordBytes) {
    return recordBytes == DELETION.length;
  }

  /** Returns the kind, the escaped and terminated key, and some spare bytes. */
  private static byte[] versions(ByteArray key, byte end, int space) {
    byte[] plain = key.array();
    int zeros = 0;
    for (byte b : plain) {
      zeros += b == 0 ? 1 : 0;
    }
    byte[] row = new byte[1 + plain.length + zeros + END_BYTES + space];
    row[0] = StateCodec.KIND_VERSION;
    int length = 1;
    if (zeros == 0) {
      System.arraycopy(plain, 0, row, length, plain.length);
      length += plain.length;
    } else {
      for (byte b : plain) {
        row[length++] = b;
        if (b == 0) {
          row[length++] = ESCAPED_ZERO;
        }
      }
    }
    row[length + 1] = end;
    return row;
  }

  // ---------------------------------------------------------------- history

  static byte[] historyKey(long revision, int part) {
    return ByteBuffer.allocate(HISTORY_KEY_BYTES)
        .put(StateCodec.KIND_HISTORY)
        .putLong(revision)
        .putInt(part)
        .array();
  }

  static long revisionOfHistory(byte[] row) {
    if (row.length != HISTORY_KEY_BYTES) {
      throw new DamagedValueException("a history key of " + row.length + " bytes");
    }
    return ByteBuffer.wrap(row).getLong(1);
  }

  static int partOfHistory(byte[] row) {
    return ByteBuffer.wrap(row).getInt(1 + Long.BYTES);
  }

  static byte[] history(List<KeyEvent> events) {
    int bytes = 1;
    for (KeyEvent event : events) {
      bytes += 1 + Integer.BYTES + event.key().length();
    }
    ByteBuffer buffer = ByteBuffer.allocate(bytes).put(StateCodec.VERSION);
    for (KeyEvent event : events) {
      buffer
          .put(event instanceof KeyEvent.Put ? CHANGE_PUT : CHANGE_DELETED)
          .putInt(event.key().length())
          .put(event.key().array());
    }
    return buffer.array();
  }

  static List<Change> changes(byte[] history) {
    checkLayout(history);
    try {
      ByteBuffer buffer = ByteBuffer.wrap(history, 1, history.length - 1);
      List<Change> changes = new ArrayList<>();
      while (buffer.hasRemaining()) {
        byte what = buffer.get();
        int length = buffer.getInt();
        if (what != CHANGE_PUT && what != CHANGE_DELETED) {
          throw new DamagedValueException("a change of kind " + what);
        }
        if (length < 0 || length > buffer.remaining()) {
          throw new DamagedValueException("a changed key of " + length + " bytes");
        }
        byte[] key = new byte[length];
        buffer.get(key);
        changes.add(new Change(ByteArray.wrap(key), what == CHANGE_PUT));
      }
      return changes;
    } catch (BufferUnderflowException e) {
      throw new DamagedValueException("a row of history that ends early");
    }
  }

  // ---------------------------------------------------------------- attachments

  static byte[] attachedStart(long leaseId) {
    return attached(leaseId, 0).array();
  }

  /** Returns a row key after all attachments of the lease and before those of any later lease. */
  static byte[] attachedEnd(long leaseId) {
    return leaseId == Long.MAX_VALUE
        ? afterKind(StateCodec.KIND_ATTACHED)
        : attached(leaseId + 1, 0).array();
  }

  public static byte[] attachedKey(long leaseId, ByteArray key) {
    return attached(leaseId, key.length()).put(key.array()).array();
  }

  static long leaseIdOfAttached(byte[] row) {
    if (row.length < ATTACHED_PREFIX_BYTES) {
      throw new DamagedValueException("an attached-key row of " + row.length + " bytes");
    }
    return ByteBuffer.wrap(row).getLong(1) ^ Long.MIN_VALUE;
  }

  /** Returns an attachment's row value: empty unless it has metadata. */
  public static byte[] attachment(Attachment attachment) {
    if (!attachment.isDescribed()) {
      return ATTACHMENT;
    }
    boolean hasAttempt = attachment.attempt() != 0;
    ByteBuffer row =
        ByteBuffer.allocate(
                ATTACHMENT_BYTES + (hasAttempt ? Long.BYTES : 0) + attachment.value().length())
            .put(
                !hasAttempt
                    ? DESCRIBED_ATTACHMENT
                    : attachment.isFollowed() ? FOLLOWED_ATTACHMENT : ATTACHMENT_WITH_ATTEMPT)
            .putLong(attachment.createRevision())
            .putLong(attachment.sinceMillis());
    return (hasAttempt ? row.putLong(attachment.attempt()) : row)
        .put(attachment.value().array())
        .array();
  }

  static Attachment attachment(ByteArray key, byte[] value) {
    boolean hasAttempt =
        value.length >= ATTACHMENT_BYTES + Long.BYTES
            && (value[0] == ATTACHMENT_WITH_ATTEMPT || value[0] == FOLLOWED_ATTACHMENT);
    if (!hasAttempt && (value.length < ATTACHMENT_BYTES || value[0] != DESCRIBED_ATTACHMENT)) {
      return Attachment.of(key);
    }
    ByteBuffer buffer = ByteBuffer.wrap(value, 1, value.length - 1);
    long createRevision = buffer.getLong();
    long sinceMillis = buffer.getLong();
    long attempt = hasAttempt ? buffer.getLong() : 0;
    return new Attachment(
        key,
        createRevision,
        sinceMillis,
        ByteArray.wrap(Arrays.copyOfRange(value, buffer.position(), value.length)),
        attempt,
        value[0] == FOLLOWED_ATTACHMENT);
  }

  private static ByteBuffer attached(long leaseId, int keyBytes) {
    return ByteBuffer.allocate(ATTACHED_PREFIX_BYTES + keyBytes)
        .put(StateCodec.KIND_ATTACHED)
        .putLong(leaseId ^ Long.MIN_VALUE);
  }

  // ---------------------------------------------------------------- numbers

  public static byte[] numbersKey() {
    return new byte[] {StateCodec.KIND_KEYS, WHICH_NUMBERS};
  }

  public static byte[] numbers(Numbers numbers) {
    List<EndedLease> ended = numbers.ended().inOrder();
    ByteBuffer buffer =
        ByteBuffer.allocate(NUMBERS_BYTES + ended.size() * ENDED_BYTES)
            .put(StateCodec.VERSION)
            .putLong(numbers.revision())
            .putLong(numbers.compactedRevision())
            .putLong(numbers.hash());
    for (EndedLease lease : ended) {
      buffer.putLong(lease.leaseId()).putLong(lease.revision());
    }
    return buffer.array();
  }

  public static Numbers numbers(byte[] value) {
    int endedBytes = Math.max(0, value.length - NUMBERS_BYTES);
    ByteBuffer buffer = fixed(value, NUMBERS_BYTES + endedBytes / ENDED_BYTES * ENDED_BYTES);
    long revision = buffer.getLong();
    long compactedRevision = buffer.getLong();
    long hash = buffer.getLong();
    List<EndedLease> ended = new ArrayList<>(buffer.remaining() / ENDED_BYTES);
    while (buffer.hasRemaining()) {
      ended.add(new EndedLease(buffer.getLong(), buffer.getLong()));
    }
    Numbers numbers = new Numbers(revision, compactedRevision, hash, EndedLeases.of(ended));
    if (numbers.revision() < 1
        || numbers.compactedRevision() < 0
        || numbers.compactedRevision() > numbers.revision()) {
      throw new DamagedValueException(
          "keys at revision "
              + numbers.revision()
              + ", compacted at "
              + numbers.compactedRevision());
    }
    return numbers;
  }

  public static byte[] purgedKey() {
    return new byte[] {StateCodec.KIND_KEYS, WHICH_PURGED};
  }

  public static byte[] purged(Purged purged) {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES + Integer.BYTES)
        .put(StateCodec.VERSION)
        .putLong(purged.revision())
        .putLong(purged.nextRevision())
        .putInt(purged.nextPart())
        .array();
  }

  public static Purged purged(byte[] value) {
    ByteBuffer buffer = fixed(value, 1 + 2 * Long.BYTES + Integer.BYTES);
    return new Purged(buffer.getLong(), buffer.getLong(), buffer.getInt());
  }

  /** Returns the key of the row that exists until all tombstones of a deleted range are written. */
  static byte[] deletedRangeKey(long revision) {
    return ByteBuffer.allocate(2 + Long.BYTES)
        .put(StateCodec.KIND_KEYS)
        .put(WHICH_DELETED_RANGE)
        .putLong(revision)
        .array();
  }

  /** Encodes a range as its length-prefixed first key, followed by its end if it has one. */
  static byte[] deletedRange(KeyBounds range) {
    ByteArray rangeEnd = range.end();
    ByteArray end = rangeEnd == null ? ByteArray.EMPTY : rangeEnd;
    return ByteBuffer.allocate(1 + Integer.BYTES + range.first().length() + end.length())
        .put(StateCodec.VERSION)
        .putInt(range.first().length())
        .put(range.first().array())
        .put(end.array())
        .array();
  }

  static KeyBounds deletedRange(byte[] value) {
    checkLayout(value);
    int firstAt = 1 + Integer.BYTES;
    int length = value.length < firstAt ? -1 : ByteBuffer.wrap(value).getInt(1);
    if (length < 0 || length > value.length - firstAt) {
      throw new DamagedValueException("a deleted range of " + value.length + " bytes");
    }
    ByteArray first = ByteArray.wrap(Arrays.copyOfRange(value, firstAt, firstAt + length));
    ByteArray end = ByteArray.wrap(Arrays.copyOfRange(value, firstAt + length, value.length));
    return new KeyBounds(first, end.isEmpty() ? null : end);
  }

  private static ByteBuffer fixed(byte[] value, int bytes) {
    checkLayout(value);
    if (value.length != bytes) {
      throw new DamagedValueException("a value of " + value.length + " bytes");
    }
    return ByteBuffer.wrap(value, 1, bytes - 1);
  }

  private static void checkLayout(byte[] value) {
    if (value.length == 0) {
      throw new DamagedValueException("an empty value");
    }
    StateCodec.checkVersion(value[0]);
  }
}
