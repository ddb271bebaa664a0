package io.leasehold.raft.storage.keys;

/**
 * Describes an ended lease whose many keys the {@link RevokedKeyCleaner} has not deleted on disk
 * yet. Until then {@link LiveKeys} hides them.
 *
 * <p>The deletion of a range with many keys is recorded in the same way, with the ID 0 that no
 * lease has: see {@link DeletedRanges}.
 *
 * @param revision the one at which its keys were deleted; a key with this lease that was changed
 *     later is attached to a later lease of the same ID
 */
record EndedLease(long leaseId, long revision) {
  private static final long NO_LEASE = 0;

  /** Returns the marker for a range deletion. */
  static EndedLease ofRange(long revision) {
    return new EndedLease(NO_LEASE, revision);
  }

  /** Returns whether this is the deletion of a range. */
  boolean isRange() {
    return leaseId == NO_LEASE;
  }

  /**
   * Returns whether a key was deleted with this lease.
   *
   * @param keyLeaseId the lease in a row of the key, 0 for none
   * @param modRevision the revision of that row, the newest of its key up to {@code atRevision}
   */
  boolean took(long keyLeaseId, long modRevision, long atRevision) {
    return keyLeaseId == leaseId && modRevision < revision && revision <= atRevision;
  }
}
