package io.leasehold.core.auth;

/** Distinguishes read access to keys from write access, in permission checks. */
public enum Verb {
  /** Reading, watching or comparing keys. */
  READ,
  /** Putting or deleting keys. */
  WRITE
}
