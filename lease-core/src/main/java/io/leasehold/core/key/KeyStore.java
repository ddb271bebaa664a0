package io.leasehold.core.key;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * Stores the keys and their history, the part of the replicated state that may be larger than
 * memory. Writes between two commits take effect together with the rest of the state, or not at
 * all.
 *
 * <p>Called by the apply thread only. Methods throw {@link
 * io.leasehold.core.state.StateStoreException} when the storage fails; the member then stops.
 */
public interface KeyStore {
  /**
   * Returns the key space with everything that was written so far, committed or not. The view
   * reflects later writes. An iteration may miss writes made while it runs, and one over history
   * may not see a single point in time.
   */
  KeyView pending();

  /**
   * Writes one revision: the new state of each key, and the changes themselves for readers of
   * history. There is one change per key; sorting them by key makes writing cheaper.
   *
   * @param revision one more than the last
   */
  void write(long revision, List<KeyEvent> events);

  /**
   * As {@link #write}, of a revision at which all keys of a range are deleted and nothing else is
   * changed. For many keys there may be a quicker way.
   *
   * @param deletions of all keys in the range, in order
   */
  default void deleteRange(long revision, KeyBounds range, List<KeyEvent> deletions) {
    write(revision, deletions);
  }

  /**
   * Hints that the keys of a range will soon be read for deletion.
   *
   * @param wantsValues whether their values will be read too
   */
  default void willDelete(KeyBounds range, boolean wantsValues) {}

  /**
   * Records that a key existed before the last revision although it was created at that revision: a
   * transaction deleted it and put it again.
   */
  default void recreated(ByteArray key) {}

  /**
   * Writes one revision at which all keys that are attached to a lease are deleted and detached, in
   * key order, without listing them: for more keys than {@link #write} should be given at once.
   * Rows on disk may be deleted later, in the background; readers see no difference. A key counts
   * as deleted if its newest version named the lease when the lease ended.
   *
   * @param revision one more than the last
   * @param leaseId a lease with at least one key
   */
  void deleteAttached(long revision, long leaseId);

  /** Hints that a key will now be attached to a lease that has none. */
  default void willAttachFirst(long leaseId) {}

  /** Records that a key is attached to a lease. */
  void attach(long leaseId, ByteArray key);

  /** As {@link #attach(long, ByteArray)}, with details to record. */
  default void attach(long leaseId, Attachment attachment) {
    attach(leaseId, attachment.key());
  }

  /** Returns the recorded details of a key that is attached to a lease. */
  default Attachment attachment(long leaseId, ByteArray key) {
    return Attachment.of(key);
  }

  /** Records that a key is no longer attached to a lease. */
  void detach(long leaseId, ByteArray key);

  /** Records that no key is attached to a lease any more. */
  void detachAll(long leaseId);

  /**
   * Visits each key that is attached to a lease, and maybe some of ended leases. Used once, when
   * the state is opened: there are no uncommitted writes then.
   */
  void forEachStoredAttachment(BiConsumer<Long, Attachment> visitor);

  /**
   * Visits each key that is attached to a lease, and maybe some that were, in no particular order.
   */
  void forEachLeasedKey(BiConsumer<Long, ByteArray> visitor);

  /** Returns the last stored hash; 0 if there is none. */
  long keysHash();

  /** Stores the hash of everything that was ever written (rule S10). */
  void putKeysHash(long hash);

  /**
   * Compacts history, keeping each key's version at {@code revision} and newer ones. The compacted
   * revision takes effect at once; rows on disk are deleted later, in the background.
   */
  void compact(long revision);

  /**
   * Raises the revision at once, as if there had been changes that are all compacted.
   *
   * @param revision above the last
   */
  void skipTo(long revision);
}
