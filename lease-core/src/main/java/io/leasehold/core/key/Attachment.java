package io.leasehold.core.key;

import java.util.Arrays;

/**
 * Describes a key that is attached to a lease.
 *
 * @param createRevision revision at which the key was created, the fencing token of a lock; 0 when
 *     it is not on record
 * @param sinceMillis when the key was attached, in milliseconds since 1970 by the clock of the
 *     leader of that time; 0 when it is not on record
 * @param value the beginning of the value that the key had then
 * @param attempt of a lock: the number of the latest request that created or touched the key; 0 for
 *     none
 * @param isFollowed whether that request came with a stream, on which its client can be asked to
 *     hand over
 */
public record Attachment(
    ByteArray key,
    long createRevision,
    long sinceMillis,
    ByteArray value,
    long attempt,
    boolean isFollowed) {
  /** Maximum recorded length of a value: enough for a host, a name or an address. */
  public static final int VALUE_BYTES_MAX = 64;

  /** Describes a key that no numbered request has touched. */
  public Attachment(ByteArray key, long createRevision, long sinceMillis, ByteArray value) {
    this(key, createRevision, sinceMillis, value, 0, false);
  }

  Attachment by(long laterAttempt, boolean followed) {
    return new Attachment(key, createRevision, sinceMillis, value, laterAttempt, followed);
  }

  /** Returns an attachment without recorded details. */
  public static Attachment of(ByteArray key) {
    return new Attachment(key, 0, 0, ByteArray.EMPTY);
  }

  /** Returns the description of a key that has been attached since a moment. */
  public static Attachment of(VersionedKeyValue now, long sinceMillis) {
    return new Attachment(now.key(), now.createRevision(), sinceMillis, beginning(now.value()));
  }

  private static ByteArray beginning(ByteArray value) {
    return value.length() <= VALUE_BYTES_MAX
        ? value
        : ByteArray.wrap(Arrays.copyOf(value.array(), VALUE_BYTES_MAX));
  }

  /** Returns whether anything besides the key is recorded. */
  public boolean isDescribed() {
    return createRevision != 0;
  }
}
