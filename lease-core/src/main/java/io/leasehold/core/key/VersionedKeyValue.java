package io.leasehold.core.key;

/**
 * Holds one version of a key, with its value, its revisions and its lease.
 *
 * @param createRevision revision at which the key was last created
 * @param modRevision revision of this version
 * @param version 1 for the version that created the key, one more with each put
 * @param leaseId the lease it is attached to, 0 for none
 */
public record VersionedKeyValue(
    ByteArray key,
    ByteArray value,
    long createRevision,
    long modRevision,
    long version,
    long leaseId) {

  /**
   * Returns whether the key was created at this version's revision. The version number does not
   * show this: a transaction that writes a new key twice leaves version 2.
   */
  public boolean isCreation() {
    return createRevision == modRevision;
  }

  /** Returns a copy without the value. */
  public VersionedKeyValue withoutValue() {
    return value.isEmpty()
        ? this
        : new VersionedKeyValue(
            key, ByteArray.EMPTY, createRevision, modRevision, version, leaseId);
  }
}
