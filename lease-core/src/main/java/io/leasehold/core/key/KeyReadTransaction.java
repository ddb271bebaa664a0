package io.leasehold.core.key;

/**
 * Reads a point-in-time snapshot of the committed keys, like a read transaction, until the reader
 * closes it. Nothing that is committed, compacted or deleted later changes what it shows.
 *
 * <p>Opened and closed on any thread; used by one at a time. May read the disk, so not for threads
 * that must not block. When the state is closed, or replaced by a snapshot of the leader's, the
 * view becomes invalid: from then on its methods throw {@link
 * io.leasehold.core.state.StateStoreException}, and the reader opens another.
 */
public interface KeyReadTransaction extends KeyView, AutoCloseable {

  /**
   * Returns a hash of all uncompacted versions up to a revision: equal on all members that have the
   * same last compaction, however much each has physically deleted. Reads everything.
   *
   * @param revision from {@link #compactedRevision()} to {@link #revision()}, both included
   */
  HistoryHash hash(long revision);

  /**
   * Visits all keys that are attached to leases, in order of leases. Reads only the attachment
   * records, not the keys.
   */
  default void forEachAttachment(AttachmentVisitor visitor) {
    throw new UnsupportedOperationException("this reading knows no attachments");
  }

  /** Returns the recorded details of a key that is attached to a lease. */
  default Attachment attachment(long leaseId, ByteArray key) {
    return Attachment.of(key);
  }

  /** Receives a key that is attached to a lease, and returns whether to continue. */
  @FunctionalInterface
  interface AttachmentVisitor {
    boolean visit(long leaseId, Attachment attachment);
  }

  @Override
  void close();
}
