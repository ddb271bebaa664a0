package io.leasehold.core.key;

import org.jspecify.annotations.Nullable;

/**
 * Gets, scans and counts keys at a given revision: the storage interface that range requests and
 * transactions read from. Revisions asked for lie between {@link #compactedRevision()} and {@link
 * #revision()}, both included; the caller ensures that.
 *
 * <p>Visits end early when the visitor returns false. Used by one thread at a time. Methods throw
 * {@link io.leasehold.core.state.StateStoreException} when the storage fails.
 */
public interface RangeView {
  /** Returns the newest revision in this view; 1 when nothing was ever written. */
  long revision();

  /** Returns the revision of the last compaction, 0 for none: what was older is gone. */
  long compactedRevision();

  /** Returns a key as it was at a revision, or null when it did not exist. */
  @Nullable VersionedKeyValue get(ByteArray key, long revision);

  /**
   * As {@link #get}, for a caller that ignores the value: it may be missing, which saves reading
   * it.
   */
  default @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
    return get(key, revision);
  }

  /** Visits the keys of a range as they were at a revision, in key order. */
  void forEach(KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor);

  /**
   * As {@link #forEach}, for a visitor that ignores values: these may be missing, which saves
   * reading them.
   */
  default void forEachWithoutValue(
      KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    forEach(range, revision, visitor);
  }

  /** Returns how many keys of a range there were at a revision. */
  long count(KeyBounds range, long revision);
}
